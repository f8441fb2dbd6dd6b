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

#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "peer/exported_actors.hpp"
#include "peer/frames.hpp"
#include "peer/peer_references.hpp"
#include "peer/rejections.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Peer;

class Peers final : public NodeDirectory {
public:
    struct Self {
        std::string cluster;
        NodeId id = 0; // of this start of the node; never 0
        std::string address;
    };

    // Listens from now on. All three outlive it, and it outlives the runtime's actors.
    Peers(Runtime& runtime, Net& net, Self self);
    Peers(Peers const&) = delete;
    Peers& operator=(Peers const&) = delete;

    // It is a member and can be reached there.
    void joined(NodeId node, std::string const& address);
    // It will never come back: who waits for it is told.
    void lost(NodeId node);

    Self const& self() const noexcept { return self_; }
    Runtime& runtime() const noexcept { return runtime_; }
    Net& net() const noexcept { return net_; }
    ExportedActors& exported() noexcept { return exported_; }
    // The way to its actors; one that was never a member counts as lost.
    Cell& way_to(NodeId node);
    // The same for a node that a message names; null once too many were named that never joined.
    Cell* way_to_named(NodeId node);
    NodeId home_of(Address actor) noexcept override;
    Rejections& rejections() noexcept { return rejections_; }
    // For simulations, between turns.
    std::map<NodeId, Peer const*> all();
    std::uint64_t new_stream() noexcept
    {
        return next_stream_.fetch_add(1, std::memory_order_relaxed);
    }

private:
    struct Greeting;

    void accept(std::unique_ptr<Stream> stream);
    void greet(Greeting& greeting, std::string_view piece);
    // Null, with the reason in the log, if it is none.
    Cell* member_of(Option<Hello> const& hello);
    // Null if it was never heard of.
    Cell* known(NodeId node);

    Runtime& runtime_;
    Net& net_;
    Self const self_;
    ExportedActors exported_;
    Rejections rejections_;
    // Accepted, without a hello yet; on the network's thread only.
    std::map<std::uint64_t, std::unique_ptr<Stream>> strangers_;
    std::atomic<std::size_t> members_{0}; // that ever joined
    std::atomic<std::uint64_t> next_stream_{1};
    Lock lock_;
    struct Way {
        Cell* cell = nullptr;
        std::unique_ptr<PeerReferences> references{};
    };
    std::map<NodeId, Way> ways_;
};

} // namespace janus::detail
