#pragma once
// Chooses the node on which an actor starts, and asks that node to start it.

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include <janus/remote.hpp>

#include "message/node_directory.hpp"
#include "peer/peer.hpp"
#include "roles/cluster_member.hpp"

namespace janus::detail {

/// Explains why no node is suitable.
struct NoNode {
    std::string_view error; // `unknown_node` or `no_capable_node`
    std::string reason;     // a reason and a hint, for the log
};

/// Stands for the node that chooses, whose member id changes when it rejoins.
struct ThisNode {};

using ChosenNode = std::variant<ThisNode, NodeId, NoNode>;

/// Returns a node that `choice` allows, that has the type and that offers what the type requires.
/// Such nodes are used in turn, and a node that drains or whose heartbeat is overdue comes last. If
/// `former` is still allowed, it is chosen again. Without `--cluster` the only node is `local`,
/// which counts as offering everything. Any thread may call it.
ChosenNode choose_node(Runtime& runtime, NodeChoice const& choice, ActorType const& type,
                       NodeId former = 0);

/// How long a start pauses after a node has refused it, or while no node is suitable. A change of
/// the membership takes about this long to reach all nodes.
inline constexpr Duration start_retry_delay = milliseconds(100);

// RemoteStart is a cell's handle on an actor that it has asked another node to start. Destroying it
// kills that actor, unless the actor has ended or has been released. Use it in the cell's turns.
class RemoteStart {
public:
    /// Sends the request. `waiter` is woken after each report. See StartActorFrame for `child`.
    RemoteStart(Cell& waiter, PeerHandle host, std::uint32_t child, ActorType const& type,
                ActorArguments arguments)
        : host_(host),
          progress_(std::make_shared<StartProgress>(
              waiter, waiter.runtime->get<ClusterMember>().peers().new_number(), child))
    {
        host_.post([progress = progress_, &type, given = std::move(arguments)](Peer& peer) {
            peer.starts().start(progress, type, given);
        });
    }
    ~RemoteStart()
    {
        if (progress_ != nullptr && !progress_->has_ended()) {
            host_.post([progress = progress_](Peer& peer) { peer.starts().abandon(*progress); });
        }
    }
    RemoteStart(RemoteStart const&) = delete;
    RemoteStart& operator=(RemoteStart const&) = delete;

    StartProgress const& progress() const noexcept { return *progress_; }
    /// Returns whether the actor has started, or is known never to start.
    bool is_decided() const noexcept { return progress_->has_started || progress_->has_ended(); }
    /// Returns the actor, which must have started, and leaves it running.
    Address release() { return std::exchange(progress_, nullptr)->actor; }

    /// Tells a supervised child to end. A `stop` follows the messages that were sent to the child,
    /// whereas a `halt` follows its start.
    void command(ChildCommandFrame::What what, ExitReason reason, Duration time_left = {}) const
    {
        bool const follows_messages = what == ChildCommandFrame::stop && progress_->has_started;
        Address const receiver = follows_messages ? progress_->actor : BulkLane::features;
        ChildCommandFrame const frame{what, progress_->number, progress_->child,
                                      shortened_for_frame(std::move(reason)), time_left};
        host_.post([receiver, frame](Peer& peer) { peer.send_frame(receiver, to_frame(frame)); });
    }

private:
    PeerHandle const host_;
    std::shared_ptr<StartProgress> progress_;
};

/// Returns the peer through which this node reaches another member.
inline PeerHandle peer_of(Runtime& runtime, NodeId node)
{
    return runtime.get<ClusterMember>().peers().directory().of(node).handle;
}

} // namespace janus::detail
