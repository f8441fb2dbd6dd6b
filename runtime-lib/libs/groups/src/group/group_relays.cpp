#include "group/group_relays.hpp"

#include <utility>

#include "message/signal.hpp"

namespace janus::detail {

void GroupRelays::join(JoinRequest request)
{
    GroupRelay& relay =
        relays_.try_emplace(request.group, sender_, request.group, *request.type).first->second;
    if (std::uint64_t const former = relay.monitor_of(request.actor); former != 0) {
        // The member keeps its first monitor, which also identifies it in a simulation.
        demonitor(request.actor, std::exchange(request.monitor, former));
    }
    monitored_[request.monitor] = request.group;
    relay.join(std::move(request));
}

void GroupRelays::leave(String const& group, Address actor)
{
    auto const relay = relays_.find(group);
    std::uint64_t const monitor = relay != relays_.end() ? relay->second.monitor_of(actor) : 0;
    if (monitor == 0) {
        return;
    }
    demonitor(actor, monitor);
    relay->second.leave(actor);
    if (relay->second.size() == 0) {
        relays_.erase(relay);
    }
}

void GroupRelays::on_down(std::uint64_t monitor, Address actor)
{
    if (auto const group = monitored_.extract(monitor)) {
        leave(group.mapped(), actor);
    }
}

void GroupRelays::demonitor(Address actor, std::uint64_t monitor)
{
    monitored_.erase(monitor);
    post_signal_about(actor, Signal::Kind::demonitor, service_, monitor);
}

void GroupRelays::follow_homes(bool has_rejoined)
{
    for (auto& [group, relay] : relays_) {
        relay.follow_home(has_rejoined);
    }
}

void GroupRelays::schedule_flush(Relays::value_type const& relay)
{
    if (relay.second.needs_flush()) {
        to_flush_.insert(relay.first);
        has_changes_ = has_changes_ || relay.second.has_changes();
    }
}

void GroupRelays::flush()
{
    has_changes_ = false;
    for (String const& group : std::exchange(to_flush_, {})) {
        if (auto const relay = relays_.find(group); relay != relays_.end()) {
            relay->second.flush();
            schedule_flush(*relay);
        }
    }
}

} // namespace janus::detail
