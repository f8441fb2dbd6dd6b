#pragma once
// The data links of one node to all other nodes and clients.

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include <janus/detail/message/address.hpp>
#include <janus/detail/seams/net.hpp>

#include "message/dead_letter.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "peer/actors/remote_monitors.hpp"
#include "peer/client_peers.hpp"
#include "peer/flow_control.hpp"
#include "peer/frame_dispatch.hpp"
#include "peer/frames.hpp"
#include "peer/peer_context.hpp"
#include "peer/peer_directory.hpp"

namespace janus::detail {

class PeerAcceptor;

/// Peers holds a Peer for each other node, and accepts incoming connections. Its owner reports
/// which nodes are members. It is thread-safe, except where noted.
class Peers final : RemoteActors {
public:
    /// `net` must outlive this object, which must outlive the runtime's actors.
    Peers(Runtime& runtime, Net& net, std::string cluster);
    ~Peers();
    Peers(Peers const&) = delete;
    Peers& operator=(Peers const&) = delete;

    /// Returns the table in which features register their frames before `listen` is called.
    FrameTable& frames() noexcept { return frames_; }
    /// Accepts other nodes and clients at the address, and returns the bound address; see
    /// `Net::listen`.
    std::string listen(std::string const& address);
    bool admits_other_users = false; ///< Of this machine, without TLS. Set it before `listen`.

    // -- membership, on the network thread

    /// Gives this node a new member id. All peers of the former id are treated as lost, so the
    /// messages that they have not delivered are discarded.
    void begin_as(NodeId self);
    /// Reports a member. A non-empty address means that the member knows this node and can be
    /// dialled.
    void joined(NodeId node, std::string const& address);
    /// Reports that a node is gone for good, which fails the calls and fires the monitors that wait
    /// for it.
    void lost(NodeId node);
    /// Makes this node refuse new actors, and asks other nodes to take their children away. Any
    /// thread may call it.
    void begin_draining();
    /// Returns the reply to a probe. Membership sets it.
    std::function<ProbeFrame(NodeId requester, ProbeFrame const&)> reply_to_probe;

    /// Called in a peer's turn when the link between a client and a node gains or loses its
    /// connection, and when it ends. On the node, it is also called once a second. A node for which
    /// it is empty accepts no clients.
    std::function<void(Peer&)> on_client_link_event;

    // -- sending

    /// Sends a feature's frame to a member, exactly once unless one of the two nodes is lost. The
    /// frames from this function arrive in order, but have no order relative to messages.
    template <class F> void send(NodeId node, F const& frame)
    {
        send_framed(node, to_frame(frame));
    }
    /// Assigns `request.call_number()`, sends the request like `send`, and returns that number.
    /// Unless this node stops first, `done` is called once in the peer's turn, with a
    /// `Result<ReplyType>` that holds the reply, `Timeout` or `NodeLost`. The feature's frame
    /// handler must pass its replies to `peer.calls().frames().on_reply`.
    template <class ReplyType, class F, class Done>
    std::uint64_t call(NodeId node, F request, Duration timeout, Done done)
    {
        std::uint64_t const number = request.call_number() = new_number();
        call_framed(node, to_frame(request), [number, timeout, done](FrameCalls& calls) {
            calls.open<ReplyType>(number, timeout, done);
        });
        return number;
    }
    /// Sends a control message to a grain on another node, after all earlier messages to that
    /// grain.
    void tell(Address grain, GrainControl control);
    /// Keeps `token` until the peer's node has acknowledged everything sent so far, or is lost.
    void keep_until_acked(Cell& target, std::shared_ptr<void const> token);

    // -- state

    /// Returns the number of replies that must still pass through this node on their way to another
    /// node. A reply counts from the arrival of its request, or of a message that contains its
    /// `Reply`, until that node has acknowledged it or the caller has stopped waiting.
    std::size_t pending_replies() const noexcept { return totals_.pending_replies.load(); }
    bool is_draining() const noexcept { return is_draining_.load(); }
    /// Returns whether children of other nodes' supervisors still need this node.
    bool has_hosted_children() const noexcept { return totals_.peers_with_children.load() != 0; }
    /// Returns the members to which this node has had no working data connection for some seconds.
    List<NodeId> disconnected() const;
    /// Called on any thread when the connection to a member ends. Set it before any link opens.
    std::function<void(NodeId)> on_disconnected;
    NodeId self() const noexcept { return directory_.self(); }
    /// Returns the cell of the node's peer. A node that was never a member counts as lost.
    Cell& cell_for(NodeId node) { return *directory_.of(node).handle.cell; }
    /// Returns the node or the client that the address leads to, which is this node for a local
    /// cell.
    NodeId home_of(Address actor) const noexcept;
    /// Returns all peers. Simulations call it between turns.
    std::map<NodeId, Peer const*> all() const;
    /// Returns a number that this node has not used before.
    std::uint64_t new_number() noexcept
    {
        return next_number_.fetch_add(1, std::memory_order_relaxed);
    }

    // -- what the peers share
    struct Totals {
        std::atomic<std::size_t> pending_replies{0};
        std::atomic<int> peers_with_children{0}; // see HostedActors
        FullGrains full_grains;
    };
    Totals& totals() noexcept { return totals_; }
    std::string const& cluster() const noexcept { return cluster_; }
    Runtime& runtime() const noexcept { return runtime_; }
    Net& net() const noexcept { return net_; }
    PeerDirectory& directory() noexcept { return directory_; }
    ClientSlots& clients() noexcept { return clients_; }
    ExportedActors& exported() noexcept { return exported_; }
    Rejections& rejections() noexcept { return rejections_; }

private:
    // -- RemoteActors
    bool has_capacity(Address actor) noexcept override;
    bool is_queue_full(Address actor) noexcept override;
    Delivery predict_try_send(Address actor) noexcept override;
    bool is_full_on_its_host(Address grain) noexcept override;
    bool check_alive(Address actor) noexcept override;
    bool waits_for(Address actor, ReplySlot const& request) noexcept override;
    void add_stages_after(Address actor, std::vector<Address>& stages) override;
    bool try_begin_deadlock_check(Address to, Envelope const& request) noexcept override;
    void request_abandoned(Cell& peer) noexcept override;
    void local_actor_ended(Address actor) noexcept override;

    void send_framed(NodeId node, std::string frame);
    void call_framed(NodeId node, std::string frame, std::function<void(FrameCalls&)> open);

    Runtime& runtime_;
    Net& net_;
    std::string const cluster_;
    FrameTable frames_;
    PeerDirectory directory_{*this};
    ClientSlots clients_{directory_};
    ExportedActors exported_;
    Rejections rejections_;
    std::atomic<bool> is_draining_{false};
    // These change often, so they share no cache line with what every message reads.
    alignas(64) Totals totals_;
    std::atomic<std::uint64_t> next_number_{1};
    std::unique_ptr<PeerAcceptor> const acceptor_;
};

} // namespace janus::detail
