#pragma once
// Balancer: what a node does for grains that nobody has sent anything: it moves them away when it
// drains, and gives some to a node that has few. On the network's thread.

#include "placement/placement.hpp"

namespace janus::detail {

class Balancer {
public:
    explicit Balancer(Placement& placement) : placement_(placement) {}

    void start() { each_second(); }
    // Says again and again whether a grain is left here that another node could take: who does not
    // know of the drain yet may still give one to this node.
    void drain(std::function<void(bool is_empty)> report);
    // The move that an operator has asked for, once.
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
