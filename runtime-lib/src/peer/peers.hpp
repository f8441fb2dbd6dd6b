#pragma once
// Peers: the other nodes, as this one knows them. Each is an actor here, see Peer: what is sent to
// an actor of that node passes through it. Who is a member is told from outside. Any thread.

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
    // The net outlives it, and it outlives the runtime's actors.
    Peers(Runtime& runtime, Net& net, std::string cluster);
    Peers(Peers const&) = delete;
    Peers& operator=(Peers const&) = delete;

    // See Net.
    std::string listen(std::string const& address);

    // -- on the network's thread
    // This node is that member from now on. To the one it was, all others are lost.
    void begin_as(NodeId self);
    // It is a member; with an address it knows that of this node too, and can be dialled.
    void joined(NodeId node, std::string const& address);
    // It will never come back: who waits for it is told.
    void lost(NodeId node);
    std::function<ProbeFrame(NodeId asker, ProbeFrame const&)> reply_to_probe;

    // Behind the messages to that cell of a grain on another node.
    void tell(Address grain, GrainControl control);
    void send_timer(Address grain, SuspendedTimer timer);
    // See GrainDirectory::inherit.
    void transfer_message(Address grain, OwnedEnvelope message);
    // Until the node that this cell leads to has all that was sent to it so far, or is lost.
    void keep_until_acked(Cell& target, std::shared_ptr<void const> token);

    NodeId self() const noexcept { return self_.load(); }
    std::string const& cluster() const noexcept { return cluster_; }
    Runtime& runtime() const noexcept { return runtime_; }
    Net& net() const noexcept { return net_; }
    ExportedActors& exported() noexcept { return exported_; }
    // The way to its actors; one that was never a member counts as lost.
    Cell& cell_for(NodeId node);
    // The same for a node that a message names; null once too many were named that never joined.
    Cell* cell_for_named(NodeId node);
    NodeId home_of(Address actor) noexcept;
    Rejections& rejections() noexcept { return rejections_; }
    // For simulations, between turns.
    std::map<NodeId, Peer const*> all();
    // Each is given once.
    std::uint64_t new_number() noexcept
    {
        return next_number_.fetch_add(1, std::memory_order_relaxed);
    }

private:
    struct Handshake;

    void accept(std::unique_ptr<Stream> stream);
    void close_when_silent(std::weak_ptr<Handshake> open);
    void read_handshake(Handshake& handshake, std::string_view piece);
    // False, with the reason in the log, if it is not.
    bool validate_hello(Option<Hello> const& hello);
    void reply_to_probes(Handshake& handshake, bool has_ended);
    // Null if it was never heard of.
    Cell* known(NodeId node);

    Runtime& runtime_;
    Net& net_;
    std::string const cluster_;
    std::atomic<NodeId> self_{0};
    ExportedActors exported_;
    Rejections rejections_;
    // Accepted, without a hello yet; on the network's thread only.
    std::map<std::uint64_t, std::unique_ptr<Stream>> unauthenticated_;
    std::map<std::uint64_t, std::unique_ptr<Stream>> probers_; // of those, the ones for probes
    std::atomic<std::uint64_t> next_number_{1};
    Lock lock_;
    struct PeerEntry {
        Cell* cell = nullptr;
        std::unique_ptr<PeerReferences> references{};
    };
    std::map<NodeId, PeerEntry> peers_by_node_;
    std::vector<std::map<NodeId, PeerEntry>> former_peers_; // references still lead there
    std::size_t named_ = 0;                                 // ways that only a message has made
};

} // namespace janus::detail
