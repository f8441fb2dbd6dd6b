#include "api/caller_limits.hpp"

#include <fmt/format.h>

#include "api/failure.hpp"

namespace janus::detail {

namespace {

// Decoding this many bytes costs about as much as serving a small request.
constexpr std::size_t bytes_per_request = 64 * 1024;

struct RequestRate {
    static constexpr std::int64_t max_setting = 1'000'000'000; // so that nothing overflows

    // The burst lets a client renew all of its subscriptions after a reconnection.
    explicit RequestRate(HttpApiOptions const& options)
        : per_second(std::clamp<std::int64_t>(options.rate, 1, max_setting)),
          cost(nanoseconds(seconds(1).nanoseconds() / per_second)),
          burst(cost *
                (per_second + std::clamp<std::int64_t>(options.max_subscriptions, 0, max_setting)))
    {}

    std::int64_t const per_second;
    Duration const cost;
    Duration const burst;
};

} // namespace

// The lock must be held.
Duration& CallerLimits::requests_until(String const& caller, Duration now)
{
    if (callers_.size() > next_sweep_) {
        std::erase_if(callers_, [now](auto const& entry) {
            Usage const& usage = entry.second;
            return usage.requests_until <= now && usage.held == Usage().held;
        });
        next_sweep_ = 2 * callers_.size() + 64;
    }
    Duration& until = callers_[caller].requests_until;
    until = std::max(until, now);
    return until;
}

Duration CallerLimits::reserve_request(String const& caller, HttpApiOptions const& options,
                                       Duration now)
{
    RequestRate const rate(options);
    LockGuard const guard(lock_);
    Duration& until = requests_until(caller, now);
    until = until + rate.cost;
    return std::max(until - now - rate.burst, Duration());
}

// A large request counts as several. It never takes the caller more than a second beyond its burst,
// because a refusal promises that the caller may try again after a second.
void CallerLimits::admit_request(String const& caller, std::size_t bytes,
                                 HttpApiOptions const& options, Duration now)
{
    RequestRate const rate(options);
    auto const weight = static_cast<std::int64_t>(1 + bytes / bytes_per_request);
    LockGuard const guard(lock_);
    Duration& until = requests_until(caller, now);
    if (until - now >= rate.burst) {
        throw ApiFailure::too_many(
            fmt::format("a caller may make {} requests a second", rate.per_second));
    }
    until = until + rate.cost * std::min(weight, rate.per_second);
}

CallerLimits::Permit CallerLimits::acquire(String const& caller, Resource resource,
                                           HttpApiOptions const& options)
{
    auto const index = static_cast<std::size_t>(resource);
    // A caller needs no more connections than subscriptions, unless it only makes calls.
    std::int64_t const limit = resource == Resource::subscription
                                   ? options.max_subscriptions
                                   : std::max<std::int64_t>(options.max_subscriptions, 64);
    {
        LockGuard const guard(lock_);
        std::int64_t& held = callers_[caller].held[index];
        if (held >= limit) {
            throw ApiFailure::too_many(fmt::format("a caller may have {} {}", limit,
                                                   index == 0 ? "subscriptions" : "connections"));
        }
        ++held;
    }
    return Permit(this, [self = shared_from_this(), caller, index](void const*) {
        LockGuard const guard(self->lock_);
        --self->callers_.at(caller).held[index];
    });
}

std::size_t CallerLimits::caller_count()
{
    LockGuard const guard(lock_);
    return callers_.size();
}

} // namespace janus::detail
