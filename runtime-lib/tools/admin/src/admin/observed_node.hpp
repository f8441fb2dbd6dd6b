#pragma once
// ObservedNode names the parts of the program's node that the admin port looks at. The port itself
// runs on another node; see AdminServer.

#include <memory>
#include <string>
#include <vector>

#include "activation/grain_host.hpp"
#include "membership/membership_view.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

class ClientDirectory;
class ClusterMember;

struct ObservedNode {
    /// Returns the id of this member, which is 0 outside a cluster.
    NodeId self() const;
    /// Returns the present view. Outside a cluster, its only member is `local` or `client`.
    std::shared_ptr<MembershipView const> membership() const;
    /// Returns the ids of the live members, which always include this node.
    std::vector<NodeId> live_members() const;
    /// Returns the name of a member, or an empty string if the view does not list it.
    std::string name_of(NodeId node) const;

    Runtime& runtime;
    GrainHost& grains;
    ClusterMember* member;   ///< Null outside a cluster.
    ClientDirectory* client; ///< Null without `--connect`.
};

} // namespace janus::detail
