#pragma once
// ModelServer holds the data of one simulated database server: the rows of the grains and the
// membership table. It is not thread-safe.

#include <janus/values/time_values.hpp>

#include "membership/membership_view.hpp"
#include "store/member_table.hpp"
#include "store/memory_store.hpp"

namespace janus::detail {

class ModelServer {
public:
    /// Holds everything except the rows.
    struct Table {
        struct Row {
            Heartbeat heartbeat;
            Duration written; ///< on the server's clock
        };

        MembershipView membership; ///< the decoded `document`
        std::string document;
        std::uint64_t version = 0;
        std::map<NodeId, Row> heartbeats;
        std::map<std::size_t, std::uint64_t> counters; ///< of the processes, by node
        bool was_emptied = false;
    };
    /// Holds what a standby has received.
    struct Snapshot {
        std::map<StoreKey, StoreRow> rows;
        Table table;
    };

    Snapshot snapshot() { return {rows.all(), table}; }
    void restore(Snapshot snapshot);
    /// Runs one transaction on the membership table. `now` is the time on the server's clock.
    TableResult exchange(TableRequest const& request, Duration now);

    MemoryRows rows;
    Table table;
    std::uint64_t timeline = 1;
};

} // namespace janus::detail
