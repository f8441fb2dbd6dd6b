#pragma once
// Peers holds a Peer actor for each other node, and accepts incoming connections. Its owner reports
// which nodes are members. It is thread-safe, except where noted.

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include <janus/detail/message/address.hpp>
#include <janus/detail/seams/net.hpp>

#include "actor/own_timers.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "peer/exported_actors.hpp"
#include "peer/frames.hpp"
#include "peer/peer_references.hpp"
#include "peer/rejections.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Peer;

class Peers {
public:
    // `net` must outlive this object, which must outlive the runtime's actors.
    Peers(Runtime& runtime, Net& net, std::string cluster);
    Peers(Peers const&) = delete;
    Peers& operator=(Peers const&) = delete;

    // See Net.
    std::string listen(std::string const& address);

    // -- on the network's thread
    // Gives this node a new member id. All peers of the former id are treated as lost.
    void begin_as(NodeId self);
    // Reports a member. A non-empty address means that the member knows this node and can be
    // dialled.
    void joined(NodeId node, std::string const& address);
    // Reports that a node is gone for good, which fails the calls and fires the monitors that wait
    // for it.
    void lost(NodeId node);
    std::function<ProbeFrame(NodeId requester, ProbeFrame const&)> reply_to_probe;

    // Sends a control message to a grain on another node, after all earlier messages to that grain.
    void tell(Address grain, GrainControl control);
    void send_timer(Address grain, SuspendedTimer timer);
    // See GrainDirectory::accept_transferred.
    void transfer_message(Address grain, OwnedEnvelope message);
    // Keeps `token` until the peer's node has acknowledged everything sent so far, or is lost.
    void keep_until_acked(Cell& target, std::shared_ptr<void const> token);
    /// Returns the number of replies that must still pass through this node on their way to another
    /// node. A reply counts from the arrival of its request, or of a message that contains its
    /// `Reply`, until that node has acknowledged it or the caller has stopped waiting.
    std::size_t pending_replies() const noexcept { return pending_replies_.load(); }

    NodeId self() const noexcept { return self_.load(); }
    std::string const& cluster() const noexcept { return cluster_; }
    Runtime& runtime() const noexcept { return runtime_; }
    Net& net() const noexcept { return net_; }
    ExportedActors& exported() noexcept { return exported_; }
    // Returns the cell of the node's peer. A node that was never a member counts as lost.
    Cell& cell_for(NodeId node);
    // Works like `cell_for` for a node that a message names. Returns null once messages have named
    // too many unknown nodes.
    Cell* cell_for_named(NodeId node);
    NodeId home_of(Address actor) noexcept;
    Rejections& rejections() noexcept { return rejections_; }
    // Returns all peers. Simulations call it between turns.
    std::map<NodeId, Peer const*> all();
    // Returns a number that this node has not used before.
    std::uint64_t new_number() noexcept
    {
        return next_number_.fetch_add(1, std::memory_order_relaxed);
    }

private:
    friend class Peer;
    struct Handshake;

    void accept(std::unique_ptr<Stream> stream);
    void close_when_silent(std::weak_ptr<Handshake> open);
    void read_handshake(Handshake& handshake, std::string_view piece);
    // Returns whether to accept the connection, and logs the reason for a refusal.
    bool validate_hello(Option<Hello> const& hello);
    void reply_to_probes(Handshake& handshake, bool has_ended);
    // Returns the cell of the node's peer, or null if there is none yet.
    Cell* known(NodeId node);

    Runtime& runtime_;
    Net& net_;
    std::string const cluster_;
    std::atomic<NodeId> self_{0};
    ExportedActors exported_;
    Rejections rejections_;
    // Accepted streams without a handshake yet. Only the network thread uses them.
    std::map<std::uint64_t, std::unique_ptr<Stream>> unauthenticated_;
    std::map<std::uint64_t, std::unique_ptr<Stream>> probers_; // accepted probe connections
    std::atomic<std::uint64_t> next_number_{1};
    std::atomic<std::size_t> pending_replies_{0};
    Lock lock_;
    struct PeerEntry {
        Cell* cell = nullptr;
        std::unique_ptr<PeerReferences> references{};
    };
    std::map<NodeId, PeerEntry> peers_by_node_;
    std::vector<std::map<NodeId, PeerEntry>> former_peers_; // references may still use them
    std::size_t named_ = 0; // peers created only because a message named them
};

} // namespace janus::detail
