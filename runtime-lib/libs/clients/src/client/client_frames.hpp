#pragma once
// The frames that only the link between a client and a node carries. docs/internals/clients.md
// describes the protocol.

#include <cstdint>

#include <janus/list.hpp>

#include "message/node_directory.hpp"
#include "peer/frames.hpp"

namespace janus::detail {

/// An active member, as clients know it.
struct ListedNode {
    NodeId id = 0;
    String name;
    String address;
    bool is_draining = false;
    JANUS_FIELDS(id, name, address, is_draining)
};

/// Tells a client about the sending node and its cluster. It is repeated after every change.
struct StatusFrame {
    bool is_serving = false;   // the node has started and holds a lease
    bool is_draining = false;  // the node is about to leave, and waits for a ReleaseFrame
    bool accepts_find = false; // the node knows FindFrame, and does not drop a client for it
    List<ListedNode> nodes = {};
    List<NodeId> dead = {}; // the members that have recently been declared dead, or evacuated
    JANUS_FRAME(client_status, is_serving, is_draining, nodes, dead, accepts_find)
};

/// Asks a node for a grain's host. The node responds with the control message `reply`, once all
/// earlier messages of the client to that grain are in the host's mailbox.
struct LocateFrame {
    ActorName grain;
    std::uint64_t number = 0;   // returned as `GrainControl::exchange`
    bool only_confirms = false; // the host is needed only if one of those messages still waits
    JANUS_FRAME(client_locate, grain, number, only_confirms)
};

/// Asks a node whether a grain exists. Unlike a LocateFrame, it leaves no trace of the grain.
struct FindFrame {
    String type; // the stored name
    Bytes key;
    std::uint64_t number = 0;

    std::uint64_t& call_number() { return number; }
    JANUS_FRAME(client_find, type, key, number)
};

/// Replies to the FindFrame with the same number.
struct FoundFrame {
    std::uint64_t number = 0;
    std::uint8_t presence = 0; // a GrainPresence

    std::uint64_t& call_number() { return number; }
    JANUS_FRAME(client_found, number, presence)
};

/// Reports that the client will send no further message for a grain to this node.
struct ReleaseFrame {
    bool closes = false; // the client is ending, so the node ends the link
    JANUS_FRAME(client_release, closes)
};

/// Asks a node for a DescriptionFrame.
struct DescribeFrame {
    String type; // the full name of a grain type, or empty
    JANUS_FRAME(client_describe, type)
};

/// Replies to a DescribeFrame.
struct DescriptionFrame {
    List<String> types; // the names of all grain types of the node's program
    String schema;      // see `describe_grain`; empty unless the request names one of them
    JANUS_FRAME(client_description, types, schema)
};

} // namespace janus::detail
