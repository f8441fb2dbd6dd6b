#pragma once
// Heartbeats: the counters in the table as one node has watched them, on its own clock, in
// milliseconds. One thread uses it.

#include <map>

#include "membership/membership_view.hpp"
#include "store/member_table.hpp"

namespace janus::detail {

class Heartbeats {
public:
    // `after_gap`: this node has not seen the table for a while, and nobody else may have either.
    void observe(std::vector<Heartbeat> all, std::int64_t now, bool after_gap);

    std::uint64_t counter_of(NodeId node) const;
    // See NodeReport; 0 if it has said nothing.
    std::uint64_t timeline_of(NodeId node) const;
    bool has_ended(NodeId node) const;
    // Its counter has just been seen to rise.
    bool is_heartbeating(NodeId node) const;
    // For so long that it has stopped serving by itself.
    bool is_silent(Member const& member, std::int64_t grace_period) const;
    // Of nodes that are gone.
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
