#pragma once
// Turns a node's LoadHistory into the input of the policy. The history has sampling errors, so the
// estimate leaves out what could be noise. Otherwise a grain that all nodes call equally often
// would follow whichever node happened to get the most samples.

#include <functional>
#include <vector>

#include "rebalancing/load_history.hpp"

namespace janus::detail {

struct LoadEstimate {
    LoadGraph graph;
    std::vector<Address> addresses; // of the grains in the graph, in the same order
};

/// Describes the sampled grains of this node for a migration to `target`. A grain is movable only
/// if `can_host` returns true for its type.
LoadEstimate estimate_load(LoadHistory const& history, NodeId target,
                           std::function<bool(GrainType const&)> const& can_host);

} // namespace janus::detail
