#pragma once
// The role of a process under `--connect`, which hosts nothing and sends its messages to nodes.

#include <memory>

#include "node/node.hpp"

namespace janus::detail {

class Node;

/// Starts to connect to the nodes that the options name. Throws ClusterError.
std::unique_ptr<NodeModule> make_client_role(Node& node);

} // namespace janus::detail
