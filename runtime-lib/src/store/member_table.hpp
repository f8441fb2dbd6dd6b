#pragma once
// MemberTable: where an engine decides who belongs to a cluster. It holds one document, which is
// replaced by compare-and-swap, and a heartbeat for each node; what the document says is the
// business of `membership`. Any thread may call; `done` runs once, on a thread of the table's.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace janus::detail {

// One transaction, in this order.
struct TableRequest {
    std::uint64_t heartbeat_node = 0; // the node whose counter rises; 0 is none
    std::string report = {};          // what it says of itself

    // Unless this is empty it replaces the document, if that still has this version
    std::string document = {};
    std::uint64_t version = 0;
    // and the counter of this node, if any, still stands there.
    std::uint64_t silent = 0;
    std::uint64_t silent_counter = 0;

    std::vector<std::uint64_t> forgotten = {}; // nodes whose heartbeats go
    // Unless it is 0, the one that it was decided on; on another it only beats. A standby counts
    // the same versions again.
    std::uint64_t timeline = 0;

    TableRequest on_timeline(std::uint64_t present) const
    {
        return timeline == 0 || timeline == present ? *this : TableRequest{heartbeat_node, report};
    }
};

struct Heartbeat {
    std::uint64_t node = 0;
    std::uint64_t counter = 0;
    std::int64_t age = 0;   // in milliseconds, by the engine's clock
    bool has_ended = false; // the engine has proof that its process is gone
    std::string report = {};
};

// The table afterwards.
struct TableResult {
    std::string failure = {}; // unless empty: the cause and the remedy; it may have been written
    bool was_replaced = false;
    std::uint64_t version = 0;
    std::string document = {};
    std::vector<Heartbeat> heartbeats = {};
    std::string warning = {};   // how this engine may lose acknowledged writes
    std::uint64_t timeline = 0; // changes when a standby takes over; 0: there can be none
};

class MemberTable {
public:
    using Done = std::function<void(TableResult)>;
    virtual ~MemberTable() = default;
    // One at a time.
    virtual void exchange(TableRequest request, Done done) = 0;
};

} // namespace janus::detail
