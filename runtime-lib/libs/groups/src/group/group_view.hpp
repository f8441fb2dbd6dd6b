#pragma once
// GroupView is the part of a membership view on which groups depend, and chooses their homes.

#include <vector>

#include <janus/list.hpp>
#include <janus/string.hpp>

#include "membership/membership_view.hpp"

namespace janus::detail {

struct GroupView {
    NodeId self = 0;
    std::uint64_t version = 0;  // of the membership view
    std::vector<NodeId> live{}; // the members that are joining or active
    /// This list and the next are empty unless this node is active itself.
    std::vector<NodeId> active{};
    /// The nodes that may be homes, which are the active nodes that do not drain. If all nodes
    /// drain, all are candidates.
    List<NodeId> candidates{};

    static GroupView of(MembershipView const& membership, NodeId self);
    /// Returns the view of a node that runs without `--cluster`.
    static GroupView alone();

    bool is_live(NodeId node) const;
};

/// Returns the home of the group, or 0 if there are no candidates. It uses rendezvous hashing
/// (Thaler and Ravishankar, 1998), so a node that comes or goes changes the home of only its own
/// share of the groups. All versions of the runtime must compute the same result.
NodeId choose_home(List<NodeId> const& candidates, String const& group);

} // namespace janus::detail
