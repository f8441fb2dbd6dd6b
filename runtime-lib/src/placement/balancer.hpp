#pragma once
// Balancer starts the migrations that no message triggers: it migrates grains away when the node
// drains, and rebalances them to nodes that have few. It runs on the network thread.

#include "placement/placement.hpp"

namespace janus::detail {

class Balancer {
public:
    explicit Balancer(Placement& placement) : placement_(placement) {}

    void start() { each_second(); }
    // Migrates grains away, and repeatedly reports whether none is left that another node could
    // host. The result can change back, because a node that has not yet seen the drain may still
    // place a grain here.
    void drain(std::function<void(bool is_empty)> report);
    // Starts the migration that an operator has requested, unless it has already been handled.
    void handle_command(ClusterSettings const& settings);

private:
    void each_second();
    void rebalance(MembershipView const& membership);

    Placement& placement_;
    std::uint32_t cursor_ = 0;
    std::uint64_t seconds_ = 0;
    std::uint64_t last_request_ = 0;
};

} // namespace janus::detail
