#pragma once
// A ChildProxy stands for an actor on another node among the children of a supervisor. It starts
// the actor, forwards its messages, and ends when and why the actor ends. The supervisor therefore
// applies the same rules as to a local child, and references to the child survive a change of node.

#include <janus/remote.hpp>

namespace janus::detail {

/// Describes a child whose node is chosen at each start.
struct RemoteChild {
    NodeChoice node;
    ActorType const& type;
    ActorArguments arguments;
};

/// Returns the child's own body if this node is chosen, and otherwise a proxy. Throws if the child
/// can never have a node. Call it in the child's turn.
Body* make_remote_child(Cell& cell, RemoteChild const& child);

} // namespace janus::detail
