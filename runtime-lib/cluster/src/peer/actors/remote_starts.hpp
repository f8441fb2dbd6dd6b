#pragma once
// RemoteStarts asks the other node to start actors, and passes that node's reports to the cells
// that wait for them. Use it only in the peer's turn.

#include <atomic>
#include <map>
#include <memory>
#include <vector>

#include <janus/detail/wire/actor_type.hpp>

#include "peer/actors/actor_frames.hpp"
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

class RemoteStarts {
public:
    RemoteStarts(PeerContext const& context, SendQueue& queue, RemoteCalls& calls)
        : context_(context), queue_(queue), calls_(calls)
    {}

    void start(std::shared_ptr<StartProgress> progress, ActorType const& type,
               ActorArguments const& arguments);
    /// Kills the actor unless it has ended, because nothing waits for its reports any more.
    void abandon(StartProgress const& progress);
    void on_report(ActorReportFrame const& frame);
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

} // namespace janus::detail
