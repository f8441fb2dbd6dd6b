//! Finds the strongly connected components of a directed graph.
#pragma once

#include <cstddef>
#include <vector>

namespace janus::semantics {

/// Adjacency lists: the targets of the edges of each node.
using Edges = std::vector<std::vector<std::size_t>>;

/// Returns the component number of each node. Two nodes have the same number if each is reachable
/// from the other. Takes time linear in nodes and edges, and does not recurse.
std::vector<std::size_t> components(Edges const& edges);

} // namespace janus::semantics
