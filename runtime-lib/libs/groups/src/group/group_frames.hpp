#pragma once
// The frames between the relays of a group and its home, which docs/internals/groups.md describes.
// A node sends the same frames to itself, without encoding them. In every frame, `group` consists
// of the name of the message type and the name of the group.

#include <cstdint>
#include <memory>
#include <variant>

#include <janus/detail/message/envelope.hpp>

#include "message/node_directory.hpp"
#include "peer/frames.hpp"

namespace janus::detail {

/// A published message, or a marker for one that has been dropped.
struct Publication {
    bool is_dropped = false;
    std::uint32_t revision = 0;           // of the message type
    Bytes content{};                      // the encoded message, in a cluster
    std::shared_ptr<Envelope> original{}; // the message itself, outside of a cluster

    static Publication dropped() { return {.is_dropped = true}; }
    /// Returns roughly how many bytes of memory the publication holds.
    std::size_t size() const
    {
        return sizeof(Envelope) +
               (original != nullptr ? original->weight * weight_unit : content.view().size());
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("dropped", is_dropped);
        archive& boost::serialization::make_nvp("revision", revision);
        archive& boost::serialization::make_nvp("content", content);
    }
};

// -- to every node

/// Announces the nodes among which the sender chooses homes from now on.
struct GroupCandidates {
    static constexpr FrameKind kind = FrameKind::group_candidates;
    List<NodeId> nodes{};
    std::uint64_t version = 0; ///< of the sender's membership view
    /// Whether the sender has published under a former member id. It may have gone on doing so
    /// after the others had declared it down.
    bool may_have_lost_publications = false;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("nodes", nodes);
        archive& boost::serialization::make_nvp("version", version);
        archive& boost::serialization::make_nvp("lost", may_have_lost_publications);
    }
};

// -- to the home

/// Reports the members on the sender's node.
struct GroupMembers {
    static constexpr FrameKind kind = FrameKind::group_members;
    String group{};
    std::uint64_t version = 0; // increases with every such frame of a node
    bool is_complete = false;  // `added` lists all keys of the node
    std::int64_t count = 0;    // the number of members on the node; 0 removes its relay
    List<String> added{};
    List<String> removed{};
    bool wants_keys = false;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("group", group);
        archive& boost::serialization::make_nvp("version", version);
        archive& boost::serialization::make_nvp("complete", is_complete);
        archive& boost::serialization::make_nvp("count", count);
        archive& boost::serialization::make_nvp("added", added);
        archive& boost::serialization::make_nvp("removed", removed);
        archive& boost::serialization::make_nvp("wants_keys", wants_keys);
    }
};

struct GroupPublish {
    static constexpr FrameKind kind = FrameKind::group_publish;
    String group{};
    Publication publication;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("group", group);
        archive& boost::serialization::make_nvp("publication", publication);
    }
};

/// Asks for a GroupList.
struct GroupQuery {
    static constexpr FrameKind kind = FrameKind::group_query;
    String group{};
    std::uint64_t number = 0;
    bool wants_keys = false;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("group", group);
        archive& boost::serialization::make_nvp("number", number);
        archive& boost::serialization::make_nvp("wants_keys", wants_keys);
    }
};

// -- from the home

/// Acknowledges the GroupMembers up to `version`.
struct GroupAck {
    static constexpr FrameKind kind = FrameKind::group_ack;
    String group{};
    std::uint64_t version = 0;
    bool has_gap = false; // the relay may have missed messages before this frame

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("group", group);
        archive& boost::serialization::make_nvp("version", version);
        archive& boost::serialization::make_nvp("gap", has_gap);
    }
};

/// Carries the next message of the group's sequence.
struct GroupMessage {
    static constexpr FrameKind kind = FrameKind::group_message;
    String group{};
    Publication publication;
    std::uint64_t stamp = 0; // set only in a simulation; see SimulationObserver

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("group", group);
        archive& boost::serialization::make_nvp("publication", publication);
        archive& boost::serialization::make_nvp("stamp", stamp);
    }
};

/// Reports a change of the keys that are present in the whole cluster.
struct GroupKeys {
    static constexpr FrameKind kind = FrameKind::group_keys;
    String group{};
    bool is_complete = false; // `added` lists all keys
    List<String> added{};
    List<String> removed{};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("group", group);
        archive& boost::serialization::make_nvp("complete", is_complete);
        archive& boost::serialization::make_nvp("added", added);
        archive& boost::serialization::make_nvp("removed", removed);
    }
};

/// Replies to the GroupQuery with the same number.
struct GroupList {
    static constexpr FrameKind kind = FrameKind::group_list;
    std::uint64_t number = 0;
    std::int64_t count = 0;
    List<String> keys{};

    std::uint64_t& call_number() { return number; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("number", number);
        archive& boost::serialization::make_nvp("count", count);
        archive& boost::serialization::make_nvp("keys", keys);
    }
};

using GroupFrame = std::variant<GroupCandidates, GroupMembers, GroupPublish, GroupQuery, GroupAck,
                                GroupMessage, GroupKeys, GroupList>;

} // namespace janus::detail
