#pragma once
// Both sides of starting an actor on another node; see docs/internals/remote-actors.md.

#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <vector>

#include <janus/detail/wire/actor_type.hpp>

#include "message/signal.hpp"
#include "peer/actors/actor_frames.hpp"
#include "peer/link/send_queue.hpp"
#include "peer/remote_calls.hpp"

namespace janus::detail {

/// The progress of one start. The peer writes it and then wakes `waiter`, which reads it.
struct StartProgress {
    enum class End : std::uint8_t { none, exited, refused, node_lost };

    StartProgress(Cell& its_waiter, std::uint64_t its_number, std::uint32_t its_child)
        : waiter(its_waiter), number(its_number), child(its_child)
    {}
    bool has_ended() const noexcept { return end.load() != End::none; }

    Cell& waiter;
    std::uint64_t const number; // see StartActorFrame
    std::uint32_t const child;
    std::atomic<bool> is_accepted{false};
    std::atomic<bool> has_started{false};
    std::atomic<bool> is_host_draining{false};
    std::atomic<End> end{End::none};
    Address actor;     // may be read once `has_started` is set
    ExitReason reason; // may be read once `end` is `exited`
};

/// RemoteStarts asks the other node to start actors, and passes that node's reports to the cells
/// that wait for them. Use it only in the peer's turn.
class RemoteStarts {
public:
    RemoteStarts(PeerContext const& context, SendQueue& queue, RemoteCalls& calls)
        : context_(context), queue_(queue), calls_(calls)
    {}

    /// Sends the request. The start ends at once if the other node is not a member, or if the
    /// arguments cannot be encoded.
    void start(std::shared_ptr<StartProgress> progress, ActorType const& type,
               ActorArguments const& arguments);
    /// Kills the actor unless it has ended, because nothing waits for its reports any more.
    void abandon(StartProgress const& progress);
    void on_report(ActorReportFrame const& frame);
    /// Ends all open starts with `End::node_lost`.
    void on_node_lost();
    /// Returns the number of starts for which a report is still expected.
    std::size_t count() const noexcept { return open_.size(); }

private:
    PeerContext const& context_;
    SendQueue& queue_;
    RemoteCalls& calls_;
    std::map<std::uint64_t, std::shared_ptr<StartProgress>> open_; // by number
    // The calls among the arguments of each start, until the first report about that start.
    std::map<std::uint64_t, std::vector<std::uint64_t>> unconfirmed_calls_;
};

/// Starts an actor without a supervisor on this node. Its constructor runs in its first turn.
Address spawn_by_type(Runtime& runtime, ActorType const& type, ActorArguments arguments);
/// Gives the cell a new body, or records why the constructor failed. Call it in the cell's turn.
void construct_by_type(Cell& cell, ActorType const& type, ActorArguments const& arguments);

/// HostedActors starts the actors that the other node asks for. For a supervised child, the peer
/// takes the place of the supervisor: it turns commands into signals, and reports each start and
/// exit. It makes no decisions about restarts. Use it only in the peer's turn.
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
