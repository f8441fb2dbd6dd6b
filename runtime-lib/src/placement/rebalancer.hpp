#pragma once
// Rebalancer gradually migrates grains to the nodes that have few, such as one that has just
// joined. It runs on the network thread.

#include "placement/placement.hpp"

namespace janus::detail {

class Rebalancer {
public:
    explicit Rebalancer(Placement& placement) : placement_(placement) {}

    /// Rebalances at regular intervals, for as long as the network runs.
    void start();

private:
    void rebalance();

    Placement& placement_;
    std::uint32_t cursor_ = 0;
};

} // namespace janus::detail
