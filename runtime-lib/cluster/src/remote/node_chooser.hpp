#pragma once
// Chooses the node on which an actor starts, from this node's membership view. Any thread may call
// these functions.

#include <string>
#include <string_view>
#include <variant>

#include <janus/remote.hpp>

#include "message/node_directory.hpp"

namespace janus::detail {

/// Explains why no node is suitable.
struct NoNode {
    std::string_view error; // `unknown_node` or `no_capable_node`
    std::string reason;     // a reason and a hint, for the log
};

/// Stands for the node that chooses, whose member id changes when it rejoins.
struct ThisNode {};

using ChosenNode = std::variant<ThisNode, NodeId, NoNode>;

/// Returns a node that `choice` allows, that has the type and that offers what the type requires.
/// Such nodes are used in turn, and a node that drains or whose heartbeat is overdue comes last. If
/// `former` is still allowed, it is chosen again. Without `--cluster` the only node is `local`,
/// which counts as offering everything.
ChosenNode choose_node(Runtime& runtime, NodeChoice const& choice, ActorType const& type,
                       NodeId former = 0);

} // namespace janus::detail
