#pragma once
// What all states of a Route share, including the work that waits for the grain's host.

#include <memory>
#include <optional>
#include <vector>

#include <janus/detail/message/timer.hpp>
#include <janus/reply.hpp>

#include "commit/store_gate.hpp"
#include "message/effect_buffer.hpp"
#include "message/grain_directory.hpp"
#include "message/node_directory.hpp"
#include "placement/placement.hpp"
#include "task/until.hpp"

namespace janus::detail {

/// Identifies a subscription, a migration or a `migrate` command in the control messages between
/// two nodes. The number is needed because messages of an earlier exchange may still be in transit.
struct ExchangeId {
    NodeId node = 0;          // the other node
    std::uint64_t number = 0; // 0 if there is no exchange

    /// Returns the exchange that a received control message belongs to.
    static ExchangeId of(GrainControl const& control) { return {control.from, control.exchange}; }
    friend bool operator==(ExchangeId, ExchangeId) = default;
};

/// The result of `cluster.migrate`.
enum class MigrationOutcome : std::uint8_t { migrated, busy, not_capable };

/// A call of `cluster.migrate` on this node.
struct MigrationCall {
    NodeId target = 0;
    Reply<MigrationOutcome> reply;
    ExchangeId command{}; // empty until the command has been sent to the host
};

/// A node that has sent `subscribe`.
struct PendingSubscriber {
    ExchangeId id;
    bool is_watching = false;   // the node's monitors or links are waiting to resume
    bool proposes_host = false; // the node has chosen this one as the host, if there is none
    bool has_caller = false;    // see `GrainControl::has_caller`
};

/// Keeps a Barrier closed for as long as it exists.
using BarrierToken = std::shared_ptr<void const>;

/// PendingWork holds everything except messages that waits until a route knows the grain's host. A
/// route has it only while something waits.
struct PendingWork {
    std::vector<PendingSubscriber> subscribers; // nodes that wait for a grant or a redirection
    std::vector<GrainControl> commands;
    std::vector<Reply<NodeId>> host_queries;
    std::vector<MigrationCall> migration_calls;
    std::vector<BarrierToken> tokens; // from migrating grains that have sent to this grain
    bool is_flushing = false;         // see Route::follow_mailbox
    std::vector<std::shared_ptr<NodeId>> client_queries; // see Route::find_host
    /// The client queries that share the lookup of the waiting messages, and do not prolong it.
    std::vector<std::shared_ptr<NodeId>> confirmations;
    /// The row's epoch at the moment when this node's monitors and links lost contact with the
    /// host. The next host reports whether an activation has ended in the meantime.
    std::optional<std::uint64_t> unwatched_since;

    bool needs_host() const
    {
        return !subscribers.empty() || !commands.empty() || !host_queries.empty() ||
               !migration_calls.empty() || !tokens.empty() || !client_queries.empty() ||
               unwatched_since.has_value();
    }
    bool is_empty() const { return !needs_host() && confirmations.empty(); }
};

/// RouteContext is what all states of a Route share: the grain, the work that waits for its host,
/// and access to other nodes, to the store and to a timer. Use it only in the grain's turns.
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
    /// Makes the grain activate on its host, even if it has no message.
    void request_activation();
    /// Tells the pending subscribers to try `host`, or the store if `host` is 0.
    void redirect_subscribers(NodeId host);
    /// Replies to the callers of `Route::find_host` with `host`, which is 0 if there can be none.
    void reply_to_host_queries(NodeId host);
    /// Fails all waiting messages and all other work, because the grain cannot have a host.
    void refuse_all(AskError const& error);

    // -- Other nodes

    /// Returns the address of the grain on another node.
    Address address_on(NodeId node) const;
    /// Returns whether another node is known to be gone.
    bool is_lost(NodeId node) const { return node != self && is_node_lost(address_on(node)); }
    ExchangeId new_exchange(NodeId node) const { return {node, placement.peers.new_number()}; }
    /// Sends a control message to the grain's route on `exchange.node`, which may be this node.
    void send(ExchangeId exchange, GrainControl control) const;
    /// Sends the control message `reply`, which names `host`. Does nothing if `request` is empty.
    void reply(ExchangeId request, NodeId host) const;

    // -- Time, measured from the start of the runtime

    Duration now() const { return milliseconds(now_milliseconds(cell())); }
    /// Wakes the cell after `time` at the latest.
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

    /// Reads the grain's row. The result includes the stored state if this node is the owner,
    /// unless that exceeds `max_bytes`.
    PolledTask<LoadResult> read_row(std::size_t max_bytes = StoreRead::unlimited);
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
    WithoutCommit const at_once;
    reply.send(value);
}

} // namespace janus::detail
