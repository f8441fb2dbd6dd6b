#include "api/caller_limits.hpp"

#include <fmt/format.h>

#include "api/failure.hpp"

namespace janus::detail {

namespace {

// A caller may be denied by 30 unknown grains at once, and then by one more each minute.
constexpr Duration invented_key_cost = minutes(1);
constexpr Duration invented_key_allowance = minutes(30);

} // namespace

// The burst lets a client renew all of its subscriptions after a reconnection.
void CallerLimits::admit_request(String const& caller, HttpApiOptions const& options, Duration now)
{
    constexpr std::int64_t max_setting = 1'000'000'000; // so that nothing overflows
    std::int64_t const rate = std::clamp<std::int64_t>(options.rate, 1, max_setting);
    Duration const cost = nanoseconds(seconds(1).nanoseconds() / rate);
    Duration const burst =
        cost * (rate + std::clamp<std::int64_t>(options.max_subscriptions, 0, max_setting));
    LockGuard const guard(lock_);
    if (callers_.size() > next_sweep_) {
        std::erase_if(callers_, [now](auto const& entry) {
            Usage const& usage = entry.second;
            return usage.requests_until <= now && usage.invented_keys_until <= now &&
                   usage.held == Usage().held;
        });
        next_sweep_ = 2 * callers_.size() + 64;
    }
    Duration& until = callers_[caller].requests_until;
    if (until - now >= burst) {
        throw ApiFailure::too_many(fmt::format("a caller may make {} requests a second", rate));
    }
    until = std::max(until, now) + cost;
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

void CallerLimits::admit_unknown_grain(String const& caller, Duration now)
{
    LockGuard const guard(lock_);
    if (callers_[caller].invented_keys_until - now >= invented_key_allowance) {
        throw ApiFailure::too_many("too many unknown grains have denied this caller");
    }
}

void CallerLimits::note_invented_key(String const& caller, Duration now)
{
    LockGuard const guard(lock_);
    Duration& until = callers_[caller].invented_keys_until;
    until = std::max(until, now) + invented_key_cost;
}

std::size_t CallerLimits::caller_count()
{
    LockGuard const guard(lock_);
    return callers_.size();
}

} // namespace janus::detail
