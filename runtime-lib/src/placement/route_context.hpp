#pragma once
// RouteContext: the grain of a Route, and how its parts reach other nodes and wait. Who waits for a
// node sets the timer too, and so notices by itself if that is gone. Only in the grain's turns.

#include <janus/detail/message/timer.hpp>

#include "placement/placement.hpp"

namespace janus::detail {

// The right of one node to send to a grain's host, until that recalls it. Notes about an earlier
// one may still be on their way, hence the number.
struct SubscriptionId {
    NodeId node = 0; // the other one
    std::uint64_t number = 0;

    friend bool operator==(SubscriptionId, SubscriptionId) = default;
};

class RouteContext {
public:
    // Milliseconds until it looks again.
    static constexpr std::int64_t soon = 25;
    static constexpr std::int64_t much_later = 60'000;

    RouteContext(Placement& its_placement, GrainActivation& its_grain)
        : placement(its_placement), grain(its_grain), cell(grain.cell()), runtime(*cell.runtime),
          self(placement.lease.holder())
    {}

    StoreKey key() const { return row_of(grain); }
    std::int64_t now() const { return now_milliseconds(cell); }
    bool has_lease() const { return placement.lease.is_held_by(self); }

    // The grain's cell on that node.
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
    NodeId self; // the member that this node was when the route learnt what it knows

private:
    Timer timer_;
    std::int64_t due_ = INT64_MAX;
};

} // namespace janus::detail
