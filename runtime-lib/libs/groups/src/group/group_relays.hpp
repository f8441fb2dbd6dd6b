#pragma once
// GroupRelays holds the relays on this node, and the service's monitors on their members. Use it
// only in the turn of the GroupService.

#include <map>
#include <set>
#include <unordered_map>

#include "group/group_relay.hpp"

namespace janus::detail {

class GroupRelays {
public:
    /// `service` is the address that holds the monitors.
    GroupRelays(GroupSender& sender, Address service) : sender_(sender), service_(service) {}

    void join(JoinRequest request);
    void leave(String const& group, Address actor);
    /// Removes the member whose monitor has fired.
    void on_down(std::uint64_t monitor, Address actor);
    /// See `GroupRelay::follow_home`.
    void follow_homes(bool has_rejoined);

    /// Passes a frame to the relay of its group, and returns the number of that relay's members.
    template <class F> std::size_t on_frame(NodeId from, F const& frame)
    {
        auto const relay = relays_.find(frame.group);
        if (relay == relays_.end()) {
            return 0;
        }
        relay->second.on_frame(from, frame);
        schedule_flush(*relay);
        return relay->second.size();
    }

    /// These three apply the members of GroupRelay to all relays.
    bool has_changes() const noexcept { return has_changes_; }
    bool needs_flush() const noexcept { return !to_flush_.empty(); }
    void flush();

private:
    using Relays = std::map<String, GroupRelay>;

    void demonitor(Address actor, std::uint64_t monitor);
    void schedule_flush(Relays::value_type const& relay);

    GroupSender& sender_;
    Address const service_;
    Relays relays_;
    std::unordered_map<std::uint64_t, String> monitored_; // the group, by the monitor's number
    std::set<String> to_flush_;
    bool has_changes_ = false;
};

} // namespace janus::detail
