#pragma once
// ClientSlots assigns the clients of this node to peers. A peer can never be destroyed, but clients
// come and go without limit, so a peer serves one client after another. The generation in the
// address of a client's actor says which of these clients is meant. It is thread-safe.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include <janus/detail/seams/lock.hpp>

#include "peer/frames.hpp"
#include "peer/peer_directory.hpp"

namespace janus::detail {

struct LinkConnection;

class ClientSlots {
public:
    /// This many idle clients take a few hundred megabytes, most of it for their TLS connections.
    static constexpr std::size_t max_clients = 4'096;

    explicit ClientSlots(PeerDirectory& directory) : directory_(directory) {}

    /// Moves the connection to the client's peer, and returns that peer. If this node no longer
    /// has the link that the client wants to continue, or is full, the connection stays with the
    /// caller.
    std::optional<PeerHandle> accept(Hello const& hello, LinkConnection& connection);

    bool is_full() const;

    /// Returns the address of a client's actor, or a null address if the client has no link. With
    /// `expects_client`, such a client gets a link on which messages wait until it connects.
    Address find_actor(NodeId client, std::uint32_t number, bool expects_client);
    /// Returns the client that has the actor, or 0 if the link that `actor` refers to has ended.
    NodeId client_of(Address actor) const;
    /// Returns the client that the peer in this cell serves now, or 0.
    NodeId client_in(Cell const& peer) const;

    /// Makes a peer available to another client. The peer calls it when its link has ended.
    void release(Cell const& peer);
    /// Forgets all peers, because they belong to a former member id of this node.
    void clear();

private:
    struct Slot {
        PeerDirectory::Entry const* entry;
        NodeId client;
        std::uint32_t generation;
        std::uint64_t link = 0; // see Hello::link; 0 until the client has connected
    };

    // These require the lock.
    Slot* find(NodeId client);
    Slot* add(NodeId client);
    PeerDirectory::Entry const& take_free_peer();

    PeerDirectory& directory_;
    mutable Lock lock_;
    std::map<Cell const*, Slot> slots_;
    std::map<NodeId, Cell const*> cells_; // by client
    std::deque<PeerDirectory::Entry const*> free_;
    std::uint64_t peer_count_ = 0;
    std::uint32_t last_generation_ = 0;
};

} // namespace janus::detail
