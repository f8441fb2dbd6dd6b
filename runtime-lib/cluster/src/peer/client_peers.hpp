#pragma once
// The peers that serve clients: which client has which peer, and what a client may send.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string_view>

#include <janus/detail/seams/lock.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "message/signal.hpp"
#include "peer/frames.hpp"
#include "peer/peer_context.hpp"
#include "peer/peer_directory.hpp"

namespace janus::detail {

struct LinkConnection;

/// ClientSlots assigns the clients of this node to peers. A peer can never be destroyed, but
/// clients come and go without limit, so a peer serves one client after another. The generation in
/// the address of a client's actor says which of these clients is meant. It is thread-safe.
class ClientSlots {
public:
    /// This many idle clients take a few hundred megabytes, most of it for their TLS connections.
    static constexpr std::size_t max_clients = 4'096;

    explicit ClientSlots(PeerDirectory& directory) : directory_(directory) {}

    /// Moves the connection to the client's peer, and returns that peer. If this node no longer
    /// has the link that the client wants to continue, or is full, the connection stays with the
    /// caller.
    std::optional<PeerHandle> accept(Hello const& hello, LinkConnection& connection);

    /// Returns whether the node has `max_clients` clients.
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

// -- the rules for clients
// These rules say what a node accepts from a client, and how much it keeps for one. Everything that
// they do not list is refused, so a new frame or runtime message is closed to clients until it is
// added here. Call these functions in the turn of the peer.

/// A client may have this many open requests, and further asks fail with `Overloaded`. One message
/// can hold as many calls.
inline constexpr std::size_t max_client_requests = 65'536;

/// A client is dropped if it makes the node keep more than this in one queue. The limit has space
/// for the largest message and for the send window, so a client that obeys backpressure is safe.
inline constexpr std::size_t max_client_bytes = std::size_t{128} << 20;

/// Returns the number of open requests that a frame counts as, if the node keeps this grain's name
/// until it replies. The limit on open requests thus also keeps these names below
/// `max_client_bytes`.
std::size_t weight_of_request(String const& type, Bytes const& key);

/// Returns whether the client of this peer may send the frame. What the node keeps for an allowed
/// frame must count in `enforce_client_limits`.
bool may_client_send(PeerContext const& context, Frame const& frame);

/// Returns whether a client may send a message with this head. `type` is null if it is unknown.
bool may_client_send(MessageHead const& head, WireMessage const* type);

/// Logs that the client sends `what`, and ends its link.
void drop_client(PeerContext const& context, std::string_view what);

/// Drops the client if the node keeps too much for it.
void enforce_client_limits(Peer& peer);

/// On a client, fails a signal that the node would refuse. Returns false for any other signal.
bool try_refuse_on_client(PeerContext const& context, Signal const& signal);

} // namespace janus::detail
