#pragma once
// RouteContext gives the parts of a Route access to their grain, to other nodes and to a timer. A
// part that waits for a node also sets the timer, so that it notices if that node is gone. Use it
// only in the grain's turns.

#include <janus/detail/message/timer.hpp>

#include "placement/placement.hpp"

namespace janus::detail {

// Identifies a subscription, which is a node's right to send to a grain's host until the host
// revokes it. The number is needed because control messages about an earlier subscription may still
// be in transit. Mailbox transfers and holds are identified in the same way.
struct SubscriptionId {
    NodeId node = 0; // the other node
    std::uint64_t number = 0;

    friend bool operator==(SubscriptionId, SubscriptionId) = default;
};

class RouteContext {
public:
    // Polling intervals, in milliseconds.
    static constexpr std::int64_t soon = 25;
    static constexpr std::int64_t much_later = 60'000;

    RouteContext(Placement& its_placement, GrainActivation& its_grain)
        : placement(its_placement), grain(its_grain), cell(grain.cell()), runtime(*cell.runtime),
          self(placement.lease.holder())
    {}

    StoreKey key() const { return row_of(grain); }
    std::int64_t now() const { return now_milliseconds(cell); }
    bool has_lease() const { return placement.lease.is_held_by(self); }

    // Returns the address of the grain on the given node.
    Address on(NodeId node) const
    {
        Address there = address_of(cell);
        there.cell = &placement.peers.cell_for(node);
        return there;
    }
    void tell(SubscriptionId subscription, GrainControl control) const
    {
        control.subscription = subscription.number;
        placement.peers.tell(on(subscription.node), std::move(control));
    }

    void wake_within(std::int64_t milliseconds)
    {
        std::int64_t const due = now() + milliseconds;
        if (timer_.fired.exchange(false, std::memory_order_acq_rel) || due < due_) {
            disarm(timer_);
            arm(timer_, cell, due_ = due);
        }
    }

    Placement& placement;
    GrainActivation& grain;
    Cell& cell;
    Runtime& runtime;
    NodeId self; // this node's member id when the route's state was established

private:
    Timer timer_;
    std::int64_t due_ = INT64_MAX;
};

} // namespace janus::detail
