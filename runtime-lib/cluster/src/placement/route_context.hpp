#pragma once
// RouteContext is what all states of a Route share: the grain, the work that waits for its host,
// and access to other nodes, to the store and to a timer. Use it only in the grain's turns.

#include <janus/detail/message/timer.hpp>

#include "commit/store_retry.hpp"
#include "placement/pending_work.hpp"
#include "placement/placement.hpp"
#include "task/until.hpp"

namespace janus::detail {

class RouteContext {
public:
    /// How often a waiting route checks what does not wake it, such as the loss of a node.
    static constexpr Duration poll_interval = milliseconds(25);
    /// How long a route keeps an unused subscription, or an inactive grain whose host a caller has
    /// been told. It covers the pauses of interactive clients.
    static constexpr Duration retention_time = minutes(1);

    RouteContext(Placement& its_placement, GrainActivation& its_grain)
        : placement(its_placement), grain(its_grain), self(placement.lease.holder()),
          receivers(runtime())
    {}

    Cell& cell() const { return grain.cell(); }
    Runtime& runtime() const { return *cell().runtime; }
    bool has_lease() const { return placement.lease.is_held_by(self); }

    // -- Waiting work

    /// Returns the pending work, and allocates it if there is none.
    PendingWork& pending();
    /// Returns null if nothing waits.
    PendingWork* pending_if_any() const { return pending_.get(); }
    void release_pending_if_empty();
    bool has_pending_subscribers() const { return pending_ && !pending_->subscribers.empty(); }
    /// Returns whether an actor on this node monitors the grain or is linked to it.
    bool is_watched() const;
    /// Returns whether a message or any other work needs the grain's host.
    bool is_needed() const;
    void request_activation();
    /// Tells the pending subscribers to try `host`, or the store if `host` is 0.
    void redirect_subscribers(NodeId host);
    void reply_to_host_queries(NodeId host);
    /// Fails all waiting messages and all other work, because the grain cannot have a host.
    void refuse_all(AskError const& error);

    // -- Other nodes

    /// Returns the address of the grain on another node.
    Address address_on(NodeId node) const;
    bool is_lost(NodeId node) const { return node != self && is_node_lost(address_on(node)); }
    ExchangeId new_exchange(NodeId node) const { return {node, placement.peers.new_number()}; }
    /// Sends a control message to the grain's route on `exchange.node`, which may be this node.
    void send(ExchangeId exchange, GrainControl control) const;
    void reply(ExchangeId request, NodeId host) const;

    // -- Time, measured from the start of the runtime

    Duration now() const { return milliseconds(now_milliseconds(cell())); }
    void wake_within(Duration time);
    /// Returns the condition in a form that has the cell woken after `poll_interval` whenever it is
    /// false. Use it to wait for another node, because the loss of a node wakes no route.
    template <class Condition> auto rechecked(Condition condition)
    {
        return [this, condition] {
            if (condition()) {
                return true;
            }
            wake_within(poll_interval);
            return false;
        };
    }

    // -- The store

    /// Reads the grain's row. The result includes the stored state if this node is the owner.
    PolledTask<LoadResult> read_row();
    /// Tries to change the row's owner, and yields the row as it is afterwards.
    PolledTask<LoadResult> claim_row(StoreClaim claim);
    /// Waits before a failed request is repeated. New asks fail meanwhile if the store is away.
    PolledTask<> back_off(StoreRetry& retry, StoreFailure const& failure);

    Placement& placement;
    GrainActivation& grain;
    NodeId self; // this node's member id when the route's state was established
    RecentReceivers receivers;
    std::unique_ptr<TransferredState> state; // see GrainRoute::transferred_state
    /// The route does not release its subscription or its row before this time.
    Duration retain_until;
    bool is_activation_wanted = false; // even though there may be no message

private:
    std::unique_ptr<PendingWork> pending_;
    Timer timer_;
    std::optional<Duration> timer_due_;
};

/// Completes a reply at once. It bypasses the grain's held effects, because the grain's turn may be
/// waiting for the actor that waits for this reply.
template <class T> void reply_at_once(Reply<T>& reply, T value)
{
    EffectBuffer* const effects = std::exchange(current().effects, nullptr);
    reply.send(value);
    current().effects = effects;
}

} // namespace janus::detail
