#pragma once
// Balancer: what a node does for grains that nobody has sent anything: it moves them away when it
// drains, gives some to a node that has few, and wakes those whose reminder has no node to ring it.
// On the network's thread.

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
    void obey(ClusterSettings const& settings);

private:
    void each_second();
    void fill_another(Roster const& roster);
    void wake_overdue();
    void wake(StoreKey const& row);

    Placement& placement_;
    std::shared_ptr<void const> const listing_ = std::make_shared<char>(); // held meanwhile
    std::uint32_t cursor_ = 0;
    std::int64_t due_from_ = 0;
    std::uint64_t seconds_ = 0;
    std::uint64_t obeyed_ = 0;
};

} // namespace janus::detail
