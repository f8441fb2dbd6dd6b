#pragma once
// The frames of groups, and the encoding of the published messages in them.
// docs/internals/groups.md describes the protocol.

#include <memory>
#include <variant>

#include <janus/detail/message/envelope.hpp>

#include "message/node_directory.hpp"
#include "peer/frames.hpp"

namespace janus::detail {

class Peers;
class Runtime;

/// A published message, or a marker for one that has been dropped.
struct Publication {
    bool dropped = false;
    std::uint32_t revision = 0;           // of the message type
    Bytes content{};                      // the encoded message, in a cluster
    std::shared_ptr<Envelope> original{}; // the message itself, outside of a cluster
    JANUS_FIELDS(dropped, revision, content)

    /// Returns roughly how many bytes of memory the publication holds.
    std::size_t size() const
    {
        return sizeof(Envelope) +
               (original ? original->weight * weight_unit : content.view().size());
    }
};

/// Makes a publication, and takes over the envelope. A message is encoded once, and its home
/// forwards the bytes. Returns a marker if it cannot be encoded. `peers` is null outside of a
/// cluster.
Publication to_publication(Envelope* message, Runtime& runtime, Peers* peers);

/// Returns the message, or null for a marker and for a message that cannot be read as this type.
std::shared_ptr<Envelope> from_publication(Publication const& publication,
                                           PayloadOperations const& type, Runtime& runtime,
                                           Peers* peers);

// In every frame, `group` consists of the name of the message type and the name of the group. A
// node sends the same frames to itself, without encoding them.

/// Announces to every node among which nodes the sender chooses homes from now on.
struct GroupCandidates {
    List<NodeId> nodes{};
    std::uint64_t version = 0; // of the sender's membership view
    bool lost = false; // the sender has published under a former id, perhaps after its eviction
    JANUS_FRAME(group_candidates, nodes, version, lost)
};

/// Reports the members on the sender's node to the home.
struct GroupMembers {
    String group{};
    std::uint64_t version = 0; // increases with every such frame of a node
    bool complete = false;     // `added` lists all keys of the node
    std::int64_t count = 0;    // the number of members on the node; 0 removes its relay
    List<String> added{}, removed{};
    bool wants_keys = false;
    JANUS_FRAME(group_members, group, version, complete, count, added, removed, wants_keys)
};

/// Carries a message from its publisher's node to the home.
struct GroupPublish {
    String group{};
    Publication publication;
    JANUS_FRAME(group_publish, group, publication)
};

/// Asks the home for a GroupList.
struct GroupQuery {
    String group{};
    std::uint64_t number = 0;
    bool wants_keys = false;
    JANUS_FRAME(group_query, group, number, wants_keys)
};

/// Acknowledges the GroupMembers up to `version`.
struct GroupAck {
    String group{};
    std::uint64_t version = 0;
    bool gap = false; // the relay may have missed messages before this frame
    JANUS_FRAME(group_ack, group, version, gap)
};

/// Carries the next message of the group's sequence.
struct GroupMessage {
    String group{};
    Publication publication;
    std::uint64_t stamp = 0; // set only in a simulation; see SimulationObserver
    JANUS_FRAME(group_message, group, publication, stamp)
};

/// Reports a change of the keys that are present in the whole cluster.
struct GroupKeys {
    String group{};
    bool complete = false; // `added` lists all keys
    List<String> added{}, removed{};
    JANUS_FRAME(group_keys, group, complete, added, removed)
};

/// Replies to the GroupQuery with the same number.
struct GroupList {
    std::uint64_t number = 0;
    std::int64_t count = 0;
    List<String> keys{};
    JANUS_FRAME(group_list, number, count, keys)
    std::uint64_t& call_number() { return number; }
};

using GroupFrame = std::variant<GroupCandidates, GroupMembers, GroupPublish, GroupQuery, GroupAck,
                                GroupMessage, GroupKeys, GroupList>;

} // namespace janus::detail
