#pragma once
// Leveller evens out the number of grains on the nodes, which spreads their memory, and fills a
// node that has just joined. It runs on the network thread.

#include "rebalancing/load_balancer.hpp"

namespace janus::detail {

/// Returns how many grains a node that hosts `own` grains should give to each other node now.
/// `counts` has what all nodes have last reported, including the node `self`. It is pure.
std::map<NodeId, std::int64_t> plan_levelling(std::map<NodeId, std::int64_t> const& counts,
                                              NodeId self, std::int64_t own);

class Leveller {
public:
    Leveller(Placement& placement, LoadBalancer& balancer)
        : placement_(placement), balancer_(balancer)
    {}

    /// Levels at regular intervals, for as long as the network runs.
    void start();

private:
    void level();

    Placement& placement_;
    LoadBalancer& balancer_;
    std::uint32_t cursor_ = 0;
};

} // namespace janus::detail
