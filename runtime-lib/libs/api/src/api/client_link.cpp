// Limits the requests and resources of each caller, and sends the frames of a WebSocket under flow
// control.
#include "api/client_link.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "api/feeds.hpp"
#include "api/instrumentation.hpp"

namespace janus::detail {

// -- the usage of callers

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
            return std::max(usage.requests_until, usage.inputs_until) <= now &&
                   usage.held == Usage().held;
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

bool CallerLimits::try_admit_input(String const& caller, HttpApiOptions const& options,
                                   Duration now)
{
    RequestRate const rate(options);
    LockGuard const guard(lock_);
    Duration& until = callers_[caller].inputs_until;
    if (until - now >= seconds(1)) {
        return false;
    }
    until = std::max(until, now) + rate.cost;
    return true;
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

// -- the sending end of a WebSocket

namespace {

String stale_frame(std::int64_t id, ApiFailure const& reason)
{
    return String(fmt::format(R"(["stale",{},{},{}])", id, reason.status, reason.json()));
}

ClientLink::Frame data_frame(std::int64_t id, ViewDelta const& delta, std::string_view tag)
{
    if (!delta.steps.empty()) {
        std::string frame;
        append_varint(frame, static_cast<std::uint64_t>(id));
        return Bytes(frame.append(delta.steps).append(delta.text));
    }
    fmt::memory_buffer frame;
    fmt::format_to(fmt::appender(frame), "[{},{}", id,
                   delta.text.empty() ? std::string_view("{}") : delta.text);
    if (!tag.empty()) {
        fmt::format_to(fmt::appender(frame), ",\"{}\"", tag);
    }
    frame.push_back(']');
    return String(std::string_view(frame.data(), frame.size()));
}

std::size_t size_of(ClientLink::Frame const& frame)
{
    return std::visit([](auto const& content) { return content.view().size(); }, frame);
}

} // namespace

void ClientLink::add(std::int64_t id, Subscription subscription)
{
    LockGuard const guard(lock_);
    subscriptions_.emplace(id, std::move(subscription));
}

std::optional<ClientLink::Subscription> ClientLink::find(std::int64_t id)
{
    LockGuard const guard(lock_);
    auto const found = subscriptions_.find(id);
    return found != subscriptions_.end() ? std::optional(found->second) : std::nullopt;
}

std::optional<ClientLink::Subscription> ClientLink::remove(std::int64_t id)
{
    LockGuard const guard(lock_);
    blocked_.erase(id);
    auto removed = subscriptions_.extract(id);
    return removed ? std::optional(std::move(removed.mapped())) : std::nullopt;
}

std::map<std::int64_t, ClientLink::Subscription> ClientLink::remove_all()
{
    LockGuard const guard(lock_);
    actor_ = nullptr;
    blocked_.clear();
    return std::exchange(subscriptions_, {});
}

// A client that breaks the protocol may have given the id to another subscription.
void ClientLink::fail(std::int64_t id, std::uint64_t viewer, ApiFailure const& failure)
{
    LockGuard const guard(lock_);
    if (auto const found = subscriptions_.find(id);
        found != subscriptions_.end() && found->second.viewer == viewer) {
        subscriptions_.erase(found);
        blocked_.erase(id);
        send_in_order(error_frame(id, failure));
    }
}

String ClientLink::error_frame(std::int64_t id, ApiFailure const& failure) const
{
    refusals_.report(failure, address_);
    return String(fmt::format(R"(["error",{},{},{}])", id, failure.status, failure.json()));
}

void ClientLink::send_error(std::int64_t id, ApiFailure const& failure) const
{
    send(error_frame(id, failure));
}

void ClientLink::send_stale(std::int64_t id, Option<ApiFailure> const& reason)
{
    LockGuard const guard(lock_);
    if (!held_.empty()) {
        held_ids_.try_emplace(id, /*is_reported=*/false);
    }
    if (!reason) {
        return send_in_order(String(fmt::format(R"(["stale",{}])", id)));
    }
    refusals_.report(*reason, address_);
    send_in_order(stale_frame(id, *reason));
}

void ClientLink::send_fresh(std::int64_t id, std::int64_t number)
{
    LockGuard const guard(lock_);
    send_in_order(String(fmt::format(R"(["fresh",{},{}])", id, number)));
}

void ClientLink::send_in_order(String const& frame)
{
    if (held_.empty()) {
        send(frame);
    } else {
        held_.push_back(frame);
    }
}

// A page sees no progress within a frame, and would take a slow connection for a dead one.
void ClientLink::send(Frame const& frame) const
{
    constexpr std::size_t min_announced_bytes = 32 * 1024;
    if (std::size_t const bytes = size_of(frame); bytes >= min_announced_bytes) {
        socket_.send(String(fmt::format(R"(["ping",{}])", bytes)));
    }
    std::visit([this](auto const& content) { socket_.send(content); }, frame);
}

void ClientLink::close() const
{
    socket_.close(close_to_reconnect);
}

bool ClientLink::has_capacity(std::int64_t id, Duration now)
{
    LockGuard const guard(lock_);
    if (unacknowledged_.size() < ApiThresholds::window_frames() * subscriptions_.size() &&
        unacknowledged_bytes_ < max_api_bytes && now < expires_at_) {
        return true;
    }
    if (subscriptions_.contains(id)) {
        blocked_.insert(id);
    }
    return false;
}

void ClientLink::send_data(std::int64_t id, ViewDelta const& delta, std::string_view tag,
                           Duration now)
{
    Frame const frame = data_frame(id, delta, tag);
    LockGuard const guard(lock_);
    unacknowledged_.push_back(size_of(frame));
    unacknowledged_bytes_ += size_of(frame);
    if (held_.empty() && now < confirmed_until_) {
        return send(frame);
    }
    held_.push_back(frame);
    held_ids_.try_emplace(id, /*is_reported=*/false);
    if (held_data_frames_++ == 0 && actor_ != nullptr) {
        needs_confirmation = true;
        wake(*actor_);
    }
}

void ClientLink::confirm_until(Duration time)
{
    LockGuard const guard(lock_);
    confirmed_until_ = time;
    held_data_frames_ = 0;
    held_ids_.clear();
    for (Frame const& frame : std::exchange(held_, {})) {
        send(frame);
    }
}

bool ClientLink::holds_frames()
{
    LockGuard const guard(lock_);
    return !held_.empty();
}

// Tells the client why its views are stale. The feeds need not learn of that, because the held
// frames make the views live again when they are released.
void ClientLink::report_held(ApiFailure const& reason)
{
    LockGuard const guard(lock_);
    for (auto& [id, is_reported] : held_ids_) {
        if (!std::exchange(is_reported, true)) {
            send(stale_frame(id, reason));
        }
    }
    // A subscription without a held frame might get no later frame that makes it live again.
    if (std::ranges::any_of(blocked_, [&](std::int64_t id) { return !held_ids_.contains(id); })) {
        close();
    }
}

bool ClientLink::acknowledge(std::int64_t total)
{
    {
        LockGuard const guard(lock_);
        if (total < acknowledged_ ||
            total - acknowledged_ > std::ssize(unacknowledged_) - held_data_frames_) {
            return false;
        }
        if (total == acknowledged_) {
            return true;
        }
        for (; acknowledged_ < total; ++acknowledged_) {
            unacknowledged_bytes_ -= unacknowledged_.front();
            unacknowledged_.pop_front();
        }
    }
    unblock_all();
    return true;
}

void ClientLink::set_expiry(Duration time)
{
    {
        LockGuard const guard(lock_);
        expires_at_ = time;
    }
    unblock_all();
}

void ClientLink::unblock_all()
{
    std::vector<Subscription> resumed;
    {
        LockGuard const guard(lock_);
        for (std::int64_t const id : std::exchange(blocked_, {})) {
            resumed.push_back(subscriptions_.at(id));
        }
    }
    for (Subscription const& subscription : resumed) {
        subscription.feed->post({subscription.viewer, FeedCommand::Unblock{}});
    }
}

} // namespace janus::detail
