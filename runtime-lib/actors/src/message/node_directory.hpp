#pragma once
// What message delivery knows about the other nodes of a cluster, and about the actors on them.

#include <cstdint>
#include <string>
#include <vector>

#include <janus/detail/message/address.hpp>

namespace janus::detail {

using NodeId = std::uint64_t;

// This bit is set in the id of a client, and in no member id.
inline constexpr NodeId client_id_bit = NodeId{1} << 63;

constexpr bool is_client_id(NodeId id) noexcept
{
    return (id & client_id_bit) != 0;
}

// NodeDirectory tells message delivery about the other nodes of a cluster. Any thread may use it.
class NodeDirectory {
public:
    // Returns the node of a remote actor. For any other address it returns this node.
    virtual NodeId home_of(Address actor) noexcept = 0;
    // Returns a description for the log, such as `node 'a'`.
    virtual std::string describe(NodeId node) = 0;

protected:
    ~NodeDirectory() = default;
};

// Returns whether the address belongs to a peer, which forwards to another node.
inline bool is_elsewhere(Address actor) noexcept
{
    return actor.cell != nullptr && actor.cell->current_owner() == Owner::peer;
}

// Returns whether the node of a remote actor has been lost.
inline bool is_node_lost(Address actor) noexcept
{
    return actor.cell->current_phase() > Phase::running;
}

// The exit reason of an actor whose node has been lost.
inline ExitReason node_lost()
{
    return ExitReason{ExitReason::error{String("node_lost")}};
}

// The exit reason for a monitor or a link that a client cannot have.
inline ExitReason not_on_client()
{
    return ExitReason{ExitReason::error{String("not_on_client")}};
}

// Returns whether the runtime is that of a client, which hosts no grain and has no store.
bool is_client(Runtime const& runtime) noexcept;

struct Envelope;
struct ReplySlot;

// RemoteActors tells message delivery what this node knows about the actors on other nodes. That
// knowledge lags by the time that a report takes to arrive. Any thread may use it. Except where
// noted, `actor` is an address for which `is_elsewhere` is true.
class RemoteActors {
public:
    /// Returns whether a `send` to the actor may continue without a pause.
    virtual bool has_capacity(Address actor) noexcept = 0;
    /// Returns whether so many bytes wait for the actor's node that a request is refused.
    virtual bool is_queue_full(Address actor) noexcept = 0;
    /// Returns `delivered` if `try_send` may send to the actor, and otherwise the reason.
    virtual Delivery predict_try_send(Address actor) noexcept = 0;
    /// Returns whether another node hosts the grain and has reported that its mailbox is full.
    /// `grain` is the grain's address on this node.
    virtual bool is_full_on_its_host(Address grain) noexcept = 0;
    /// Returns false if the actor is known to have ended. Otherwise, ensures that its node will
    /// report the actor's end.
    virtual bool check_alive(Address actor) noexcept = 0;
    /// Returns whether the actor is among the request's callers on other nodes. `actor` may also be
    /// a grain's address on this node.
    virtual bool waits_for(Address actor, ReplySlot const& request) noexcept = 0;
    /// Appends what the actor's node has reported as `stages_after(actor)`.
    virtual void add_stages_after(Address actor, std::vector<Address>& stages) = 0;
    /// Returns false if this node alone proves the cycle that a request closes at the local actor
    /// `to`. Otherwise it asks the other nodes, and the caller delivers the request. If they
    /// confirm the cycle before the handler has started, the request fails with `Deadlock`.
    virtual bool try_begin_deadlock_check(Address to, Envelope const& request) noexcept = 0;
    /// Called when a request that was forwarded through this peer is abandoned.
    virtual void request_abandoned(Cell& peer) noexcept = 0;
    /// Called at least once after an actor of this node has closed its mailbox for good.
    virtual void local_actor_ended(Address actor) noexcept = 0;

protected:
    ~RemoteActors() = default;
};

} // namespace janus::detail
