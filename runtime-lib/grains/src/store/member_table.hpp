#pragma once
// MemberTable is the part of a store that decides who belongs to a cluster. It holds one document,
// which is replaced by compare-and-swap, and a heartbeat for each node. Only `membership`
// interprets the document. Any thread may call the table. `done` runs once, on a thread of the
// table.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace janus::detail {

/// Describes one transaction. Its steps run in the order of these fields.
struct TableRequest {
    /// A member that is to be evicted, and the heartbeat counter at which it fell silent.
    struct Silent {
        std::uint64_t node = 0;
        std::uint64_t counter = 0;
    };

    std::uint64_t heartbeat_node = 0; // the node whose counter is incremented, or 0 for none
    std::string report = {};          // that node's report about itself

    /// A non-empty document replaces the stored one, provided that the stored one has `version`.
    std::string document = {};
    std::uint64_t version = 0;
    /// The replacement also requires that each of these nodes has this counter, or no heartbeat.
    std::vector<Silent> silent = {};

    std::vector<std::uint64_t> forgotten = {}; // nodes whose heartbeats are deleted
    /// The timeline that this update was computed for, or 0 for any. On another timeline only the
    /// heartbeat is written, because a promoted standby may reuse version numbers.
    std::uint64_t timeline = 0;

    /// Returns what remains of this request if the server is on the timeline `present`.
    TableRequest on_timeline(std::uint64_t present) const
    {
        return timeline == 0 || timeline == present ? *this : TableRequest{heartbeat_node, report};
    }
};

/// The last heartbeat of one node.
struct Heartbeat {
    std::uint64_t node = 0;
    std::uint64_t counter = 0;
    std::int64_t age = 0;   // in milliseconds, by the engine's clock
    bool has_ended = false; // the engine has proof that its process is gone
    std::string report = {};
};

/// Describes what a failover of the store could lose.
enum class Replication : std::uint8_t {
    none,         // the server has no standby and no physical replication slot
    asynchronous, // a promoted standby may lack acknowledged writes
    synchronous   // commits wait for a standby, and so has this one if it wrote anything
};

/// Holds the contents of the table after a transaction.
struct TableResult {
    /// The cause and a hint if the request failed, or empty. A failed request may have been
    /// written.
    std::string failure = {};
    bool was_replaced = false;
    std::uint64_t version = 0;
    std::string document = {};
    std::vector<Heartbeat> heartbeats = {};
    std::uint64_t timeline = 0; // changes when a standby takes over; 0 if there can be none
    Replication replication = Replication::none;
    /// The timeline has begun with an operator's recovery to a point in time, not with a failover.
    bool is_restored = false;
    /// Another client has deleted the document, whose members may still be serving.
    bool is_emptied = false;
};

class MemberTable {
public:
    using Done = std::function<void(TableResult)>;
    virtual ~MemberTable() = default;
    /// Runs one transaction. The previous one must have completed. If another client locks the
    /// document, the engine may write only the heartbeat. A heartbeat fails while the store cannot
    /// open its session for rows, so that a node which cannot serve grains loses them.
    virtual void exchange(TableRequest request, Done done) = 0;
};

} // namespace janus::detail
