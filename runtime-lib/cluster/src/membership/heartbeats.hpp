#pragma once
// Heartbeats tracks how the heartbeat counters in the membership table change. It measures only on
// this node's clock, because the server's clock may step.

#include <map>
#include <set>

#include "membership/boot_time.hpp"
#include "membership/membership_view.hpp"
#include "store/member_table.hpp"

namespace janus::detail {

class Heartbeats {
public:
    // A member whose counter has been still for this long probably cannot reach the store.
    static constexpr Duration overdue_after = seconds(3);

    // Returns how long to wait until a lease with this grace period must have lapsed. The holder
    // counts from an earlier moment than the observer does, and the margin covers clock drift.
    static Duration time_to_outlast(Duration grace_period);

    // Records the heartbeats that the table holds together with `view`.
    void observe(std::vector<Heartbeat> all, MembershipView const& view, BootTime now);
    // Discards all observations, so that every measurement starts again.
    void restart() { all_.clear(); }

    // Returns the number of nodes that use the table, including those that wait to join.
    std::size_t size() const noexcept { return all_.size(); }
    std::uint64_t counter_of(NodeId node) const { return find(node).last.counter; }
    // Returns the timeline from the node's NodeReport, or 0 if it has not reported any.
    std::uint64_t timeline_of(NodeId node) const { return find(node).report.timeline; }
    // Returns the changes that the node asks for in its NodeReport.
    RequestedChanges const& requested_by(NodeId node) const { return find(node).report.requested; }
    // Returns the reach from the node's NodeReport, or null if the node has no heartbeat.
    ReachReport const* reach_of(NodeId node) const
    {
        return find(node).last.report.empty() ? nullptr : &find(node).report.reach;
    }
    // Returns whether the store has proof that the node's process is gone.
    bool has_ended(NodeId node) const { return find(node).last.has_ended; }
    // Returns whether the node's counter has changed since the measurement started.
    bool has_risen(NodeId node) const { return find(node).has_risen; }
    // Returns whether the last observation found the node's counter changed.
    bool has_just_risen(NodeId node) const
    {
        return has_risen(node) && silence_of(node) == Duration();
    }
    // Returns how long the node's counter had been still at the last observation.
    Duration silence_of(NodeId node) const;
    // Returns the age of the node's heartbeat on the server's clock. Only a planted bug uses it.
    Duration age_on_server(NodeId node) const { return milliseconds(find(node).last.age); }

    // Returns the nodes that are gone and whose heartbeats can be deleted.
    std::vector<NodeId> obsolete(MembershipView const& view) const;
    std::set<NodeId> overdue() const;
    std::map<NodeId, std::int64_t> loads() const;

private:
    struct Observation {
        Heartbeat last;
        NodeReport report;
        BootTime still_since;
        bool has_risen = false;
    };

    Observation const& find(NodeId node) const;

    std::map<NodeId, Observation> all_;
    BootTime observed_at_;
};

} // namespace janus::detail
