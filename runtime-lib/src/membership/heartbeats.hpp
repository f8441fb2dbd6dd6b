#pragma once
// Heartbeats tracks how the heartbeat counters in the membership table change, in milliseconds on
// this node's clock. It is not thread-safe.

#include <map>

#include "membership/membership_view.hpp"
#include "store/member_table.hpp"

namespace janus::detail {

class Heartbeats {
public:
    // `after_gap` means that this node has not reached the table for a while. Other nodes may not
    // have either, so earlier observations are discarded.
    void observe(std::vector<Heartbeat> all, std::int64_t now, bool after_gap);

    std::uint64_t counter_of(NodeId node) const;
    // Returns the timeline from the node's NodeReport, or 0 if it has not reported any.
    std::uint64_t timeline_of(NodeId node) const;
    bool has_ended(NodeId node) const;
    // Returns whether the node's counter rose in the last observation.
    bool is_heartbeating(NodeId node) const;
    // Returns whether the member has been silent for so long that its lease must have expired.
    bool is_silent(Member const& member, std::int64_t grace_period) const;
    // Returns the nodes that are gone and whose heartbeats can be deleted.
    std::vector<NodeId> obsolete(MembershipView const& membership) const;
    std::map<NodeId, std::int64_t> loads() const;

private:
    struct Watched {
        Heartbeat last;
        std::int64_t still_since = 0;
        bool has_risen = false;
        NodeReport report;
    };

    std::map<NodeId, Watched> all_;
    std::int64_t observed_ = 0;
};

} // namespace janus::detail
