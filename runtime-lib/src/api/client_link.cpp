#include "api/client_link.hpp"

#include <fmt/format.h>

#include "api/api_thresholds.hpp"
#include "api/conversion/api_json.hpp"
#include "api/feeds.hpp"

namespace janus::detail {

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
        send_error(id, failure);
    }
}

void ClientLink::send_error(std::int64_t id, ApiFailure const& failure) const
{
    refusals_.report(failure, address_);
    send(String(fmt::format(R"(["error",{},{},{}])", id, failure.status, failure.json())));
}

void ClientLink::send_stale(std::int64_t id, Option<ApiFailure> const& reason) const
{
    if (!reason) {
        return send(String(fmt::format(R"(["stale",{}])", id)));
    }
    refusals_.report(*reason, address_);
    send(String(fmt::format(R"(["stale",{},{},{}])", id, reason->status, reason->json())));
}

// A page sees no progress within a frame, and would take a slow connection for a dead one.
void ClientLink::send(String const& frame) const
{
    constexpr std::size_t min_announced_bytes = 32 * 1024;
    if (std::size_t const bytes = frame.view().size(); bytes >= min_announced_bytes) {
        socket_.send(String(fmt::format(R"(["ping",{}])", bytes)));
    }
    socket_.send(frame);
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

void ClientLink::send_data(String const& frame)
{
    LockGuard const guard(lock_);
    unacknowledged_.push_back(frame.view().size());
    unacknowledged_bytes_ += frame.view().size();
    send(frame);
}

bool ClientLink::acknowledge(std::int64_t total)
{
    {
        LockGuard const guard(lock_);
        if (total < acknowledged_ || total - acknowledged_ > std::ssize(unacknowledged_)) {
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
