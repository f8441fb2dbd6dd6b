#pragma once
// What all parts of one Peer share, including the log of the input that they refuse.

#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include <janus/seams.hpp>

#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "peer/peer_directory.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

enum class Rejected : std::uint8_t {
    unauthenticated, // a connection that does not come from a member
    itself,          // a connection from this node itself
    client,          // a client that has broken the rules
    frame,           // a damaged frame or an invalid length
    reply,           // a reply to a call that is not pending
    message_type,    // an unknown message type or revision
    message,         // a message of a known type that cannot be decoded
    receiver         // a receiver that has ended or never existed
};

// Rejections counts the input from other nodes and unauthenticated peers that this node has
// refused. Each distinct line is logged only once, so that an attacker cannot flood the log. It is
// thread-safe.
class Rejections {
public:
    explicit Rejections(Log& log) : log_(log) {}

    // Counts a rejection and logs `line`, which may contain untrusted text.
    void add(Rejected what, std::string line);
    std::uint64_t count(Rejected what);

private:
    struct Kind {
        std::uint64_t count = 0;
        std::set<std::string> logged;
    };

    Log& log_;
    Lock lock_;
    std::array<Kind, static_cast<std::size_t>(Rejected::receiver) + 1> kinds_;
};

// PeerContext holds what all parts of one Peer share. It does not change after its construction.
struct PeerContext {
    Peers& peers;
    Runtime& runtime;
    Cell& cell;
    PeerHandle const& handle;
    PeerReferences& references;
    NodeId const self; // this node's member id when the peer was created
    NodeId const node; // the other node; see ClientSlots for the id of a peer that serves clients

    /// Returns whether this process is a client.
    bool is_on_client() const noexcept { return is_client_id(self); }
    /// Returns whether this process is a node, and the other side is a client.
    bool serves_client() const noexcept { return is_client_id(node) && !is_on_client(); }
    bool is_client_link() const noexcept { return is_client_id(self | node); }
    /// Returns whether `actor` belongs to a client that this peer no longer serves.
    bool is_of_former_client(Address actor) const;

    /// Returns a description of the other node for the log, such as `node 'a'`.
    std::string describe() const;
    /// Counts a rejection, and logs that the other node sends `what`.
    void reject(Rejected kind, std::string_view what) const;
    /// Resolves the name of an actor on the other node. A grain resolves to its address on that
    /// node, and not to its local cell.
    Address import_remote(ActorName const& name) const;
};

/// Identifies an actor or grain among the receivers of one node, whichever cell `address` names.
inline std::uint64_t receiver_key(Address address) noexcept
{
    return std::uint64_t{address.is_grain() ? 0 : address.number} << 32 | address.generation;
}

} // namespace janus::detail
