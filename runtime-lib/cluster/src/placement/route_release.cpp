// Implements how a Route releases its grain's cell, and how it continues in the next cell.

#include <algorithm>

#include "placement/route.hpp"

namespace janus::detail {

namespace {

// Restoring a cached subscription takes a few microseconds, which is little beside this pause.
constexpr Duration time_to_caching = milliseconds(100);
// While the cache is full, the next message needs a lookup, so the route waits longer for it.
constexpr Duration time_to_early_release = seconds(1);

} // namespace

// -- While the grain is inactive

bool Route::try_release_cell()
{
    // A kill that this host has just signalled would otherwise look for the host again, forever.
    bool const has_signal = context_.cell().signal_list.load(std::memory_order_acquire) != nullptr;
    if (!is_settled() || context_.is_needed() || has_signal) {
        return false;
    }
    if (!context_.receivers.are_reached()) {
        context_.wake_within(milliseconds(RecentReceivers::max_transit_ms));
        return false;
    }
    GrainHost& host = context_.placement.host;
    if (auto const* const subscription = std::get_if<Subscription>(&state_)) {
        if (context_.now() < context_.retain_until) {
            return try_release_cell(*subscription);
        }
        subscription->release(context_);
    } else if (Hosting const* const here = hosting()) {
        if (context_.now() < context_.retain_until || here->has_subscribers()) {
            context_.wake_within(RouteContext::retention_time);
            return false;
        }
        host.release(row_of(grain()));
    }
    state_ = Unlocated{};
    return host.try_release(context_.cell());
}

bool Route::try_release_cell(Subscription const& subscription)
{
    GrainHost& host = context_.placement.host;
    if (!host.is_under_memory_pressure()) {
        context_.wake_within(RouteContext::retention_time);
        return false;
    }
    bool const fits = host.cached_location_count() < context_.placement.max_cached_locations &&
                      !host.memory_guard.is_short();
    Duration const idle_since =
        std::max(context_.retain_until - RouteContext::retention_time, resumed_at_);
    Duration const time_left =
        idle_since + (fits ? time_to_caching : time_to_early_release) - context_.now();
    if (time_left > Duration()) {
        context_.wake_within(time_left);
        return false;
    }
    if (fits) {
        std::unique_ptr<CachedLocation> location = subscription.to_cached(context_);
        return host.try_release(context_.cell(), [&] { return std::move(location); });
    }
    subscription.release(context_);
    state_ = Unlocated{};
    return host.try_release(context_.cell());
}

// A watched grain keeps its host, because its monitors would take a new epoch for a lost
// activation.
bool Route::try_give_up_row(bool row_stays)
{
    if (!is_settled() || is_lost() || context_.state || (!row_stays && context_.is_needed())) {
        return false;
    }
    if (Hosting* const here = hosting(); here != nullptr && row_stays) {
        here->forget_row();
    } else if (here != nullptr) {
        if (context_.now() < context_.retain_until || here->has_watchers() ||
            !context_.receivers.are_reached()) {
            return false;
        }
        if (here->has_subscribers()) {
            here->revoke_subscriptions();
            return false;
        }
        state_ = Unlocated{};
    }
    return true;
}

// The route takes the member id of the subscription, so that it notices if that id has been lost.
void Route::resume(std::unique_ptr<CachedLocation> location)
{
    context_.self = location->subscriber;
    context_.retain_until = milliseconds(location->due);
    state_ = Subscription(context_, *location);
    resumed_at_ = context_.now();
    resumed_from_ = std::move(location);
}

// -- While the grain is active, or waits for its alarm

// The receivers must be remembered until they have the grain's messages, because a migration may
// begin right after the grain has been resumed.
bool Route::may_hibernate()
{
    context_.release_pending_if_empty();
    bool const fits = active_hosting().may_hibernate() && context_.pending_if_any() == nullptr &&
                      !context_.state && !is_lost() && context_.receivers.are_reached();
    if (!fits && !grain().is_active()) {
        context_.wake_within(milliseconds(RecentReceivers::max_transit_ms));
    }
    return fits;
}

std::unique_ptr<HibernatingRoute> Route::hibernate()
{
    std::unique_ptr<Ownership> ownership = active_hosting().hibernate();
    ownership->retain_until = context_.retain_until;
    return ownership;
}

void Route::resume(std::unique_ptr<HibernatingRoute> kept)
{
    std::unique_ptr<Ownership> ownership(static_cast<Ownership*>(kept.release()));
    context_.self = ownership->owner;
    context_.retain_until = ownership->retain_until;
    state_ = std::make_unique<Hosting>(context_, std::move(ownership));
}

} // namespace janus::detail
