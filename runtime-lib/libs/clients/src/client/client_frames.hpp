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

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("id", id);
        archive& boost::serialization::make_nvp("name", name);
        archive& boost::serialization::make_nvp("address", address);
        archive& boost::serialization::make_nvp("is_draining", is_draining);
    }
};

/// Tells a client about the sending node and its cluster. It is repeated after every change.
struct StatusFrame {
    static constexpr FrameKind kind = FrameKind::client_status;

    bool is_serving = false;   // the node has started and holds a lease
    bool is_draining = false;  // the node is about to leave, and waits for a ReleaseFrame
    bool accepts_find = false; // the node knows FindFrame, and does not drop a client for it
    List<ListedNode> nodes = {};
    List<NodeId> dead = {}; // the members that have recently been declared dead, or evacuated

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("is_serving", is_serving);
        archive& boost::serialization::make_nvp("is_draining", is_draining);
        archive& boost::serialization::make_nvp("nodes", nodes);
        archive& boost::serialization::make_nvp("dead", dead);
        archive& boost::serialization::make_nvp("accepts_find", accepts_find);
    }
};

/// Asks a node for a grain's host. The node responds with the control message `reply`, once all
/// earlier messages of the client to that grain are in the host's mailbox.
struct LocateFrame {
    static constexpr FrameKind kind = FrameKind::client_locate;

    ActorName grain;
    std::uint64_t number = 0;   // returned as `GrainControl::exchange`
    bool only_confirms = false; // the host is needed only if one of those messages still waits

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("grain", grain);
        archive& boost::serialization::make_nvp("number", number);
        archive& boost::serialization::make_nvp("only_confirms", only_confirms);
    }
};

/// Asks a node whether a grain exists. Unlike a LocateFrame, it leaves no trace of the grain.
struct FindFrame {
    static constexpr FrameKind kind = FrameKind::client_find;

    String type; // the stored name
    Bytes key;
    std::uint64_t number = 0;

    std::uint64_t& call_number() { return number; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("type", type);
        archive& boost::serialization::make_nvp("key", key);
        archive& boost::serialization::make_nvp("number", number);
    }
};

struct FoundFrame {
    static constexpr FrameKind kind = FrameKind::client_found;

    std::uint64_t number = 0;
    std::uint8_t presence = 0; // a GrainPresence

    std::uint64_t& call_number() { return number; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("number", number);
        archive& boost::serialization::make_nvp("presence", presence);
    }
};

/// Reports that the client will send no further message for a grain to this node.
struct ReleaseFrame {
    static constexpr FrameKind kind = FrameKind::client_release;

    bool closes = false; // the client is ending, so the node ends the link

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("closes", closes);
    }
};

/// Asks a node for a DescriptionFrame.
struct DescribeFrame {
    static constexpr FrameKind kind = FrameKind::client_describe;

    String type; // the full name of a grain type, or empty

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("type", type);
    }
};

struct DescriptionFrame {
    static constexpr FrameKind kind = FrameKind::client_description;

    List<String> types; // the names of all grain types of the node's program
    String schema;      // see `describe_grain`; empty unless the request names one of them

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("types", types);
        archive& boost::serialization::make_nvp("schema", schema);
    }
};

} // namespace janus::detail
