#pragma once
// MembershipListener receives the events of this node's membership, on the network thread.

#include <map>
#include <set>
#include <string>

#include "membership/membership_view.hpp"

namespace janus::detail {

class Heartbeats;

// Describes a new membership view, or a new member id of this node.
struct ViewChange {
    MembershipView const& before;
    MembershipView const& after;
    NodeId self; // not listed in `after` until this node has applied to join

    // Returns the members whose status has changed, and those that are listed for the first time.
    std::vector<Member> changed_members() const
    {
        std::vector<Member> changed;
        for (Member const& member : after.members) {
            Member const* const known = before.find(member.id);
            bool const has_changed =
                known ? known->status != member.status ||
                            (member.is_live() && known->is_draining != member.is_draining)
                      : member.is_live();
            if (has_changed) {
                changed.push_back(member);
            }
        }
        return changed;
    }
};

class MembershipListener {
public:
    virtual void on_view_changed(ViewChange const& change) = 0;
    // Called after each heartbeat, with the number of grains on each member and with the members
    // whose heartbeat is overdue.
    virtual void on_heartbeats(std::map<NodeId, std::int64_t> const& /* loads */,
                               std::set<NodeId> const& /* overdue */)
    {}
    // Called after `on_heartbeats`, with what the members have reported.
    virtual void on_reports(Heartbeats const& /* heartbeats */) {}
    // Called when the lease has lost its holder, so that all grains of this node must end.
    virtual void on_grains_lost() {}
    // `why` has one line with the reason and one with a hint. The node keeps trying to join.
    virtual void on_join_refused(std::string const& /* why */) {}

protected:
    ~MembershipListener() = default;
};

} // namespace janus::detail
