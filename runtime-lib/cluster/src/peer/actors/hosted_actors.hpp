#pragma once
// HostedActors starts the actors that the other node asks for. For a supervised child, the peer
// takes the place of the supervisor: it turns commands into signals, and reports each start and
// exit. It makes no decisions about restarts. Use it only in the peer's turn.

#include <deque>
#include <map>

#include <janus/detail/wire/actor_type.hpp>

#include "message/signal.hpp"
#include "peer/actors/actor_frames.hpp"
#include "peer/link/send_queue.hpp"

namespace janus::detail {

/// Starts an actor without a supervisor on this node. Its constructor runs in its first turn.
Address spawn_by_type(Runtime& runtime, ActorType const& type, ActorArguments arguments);
/// Gives the cell a new body, or records why the constructor failed. Call it in the cell's turn.
void construct_by_type(Cell& cell, ActorType const& type, ActorArguments const& arguments);

class HostedActors {
public:
    HostedActors(PeerContext const& context, SendQueue& queue) : context_(context), queue_(queue) {}

    void on_start(StartActorFrame const& frame);
    void on_command(ChildCommandFrame const& frame);
    /// Handles the signal `started` or `exited` of a child.
    void on_child_signal(Signal const& signal);
    /// Asks the other node to take its children away, because this node has begun to drain.
    void report_draining();
    /// Kills all children, because their supervisors are gone or have given them up.
    void on_node_lost();
    /// Tells the drain whether it must wait for these children. Call it regularly.
    void update_drain();
    /// Returns the number of children that have a mailbox on this node.
    std::size_t count() const noexcept { return children_.size(); }

private:
    struct Child {
        Address address; // the child's cell, which keeps its mailbox over restarts
        // The starts whose exit has not been seen yet, the oldest first. There are several if a
        // restart has arrived before a kill has taken effect.
        std::deque<std::uint64_t> starts;
        // The last exit was abnormal, so messages that were sent before it may still arrive.
        bool has_crashed = false;

        bool has_work() const noexcept;
    };

    bool is_draining() const noexcept;
    bool must_refuse(StartActorFrame const& frame, ActorType const& type) const;
    void start_child(StartActorFrame const& frame, ActorType const& type, ActorArguments arguments);
    void discard(Child const& child) const;
    void report(ActorReportFrame const& frame);
    void set_delays_drain(bool delays);

    PeerContext const& context_;
    SendQueue& queue_;
    std::map<std::uint32_t, Child> children_; // by `StartActorFrame::child`
    bool delays_drain_ = false;               // counted in `Peers::Totals::peers_with_children`
};

} // namespace janus::detail
