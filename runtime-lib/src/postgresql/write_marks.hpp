#pragma once
// Each transaction that writes raises a count in two places: in a row of the table that it writes,
// which is called a mark, and in `janus_writes`. A table that is emptied or replaced takes its
// marks with it, and so falls behind `janus_writes`. A whole store that is set back falls behind
// the counts that a process remembers. See docs/internals/restores.md.

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "postgresql/lanes/batch.hpp"

namespace janus::detail {

/// Names the rows that a mark stands for.
struct MarkedTable {
    Tables tables;    ///< The tables of all types.
    std::string type; ///< The grain type, or an empty string for `janus_changes`.

    friend auto operator<=>(MarkedTable const&, MarkedTable const&) = default;
};

/// Describes one transaction of the session that held `slot`.
struct WriteMark {
    MarkedTable table;
    std::uint64_t slot = 0;
    std::uint64_t count = 0;
};

/// Holds the tables that one transaction uses.
struct TableUses {
    /// Adds requests whose rows are all in `tables`. A type without a partition has no marks.
    void add(Tables const& tables, BatchingStore::Requests requests, TypeTables const& types);

    std::set<MarkedTable> written;
    std::set<MarkedTable> read;
};

/// Queues the creation of `janus_writes`, which may exist already.
void queue_write_record(Pipeline& server, Tables const& tables);
/// Returns an SQL expression for the object id of `janus_grains`, which is 0 with buckets.
std::string table_id_sql(Tables const& all);
/// Returns two expressions: that id and the server's time.
std::string store_status_sql(Tables const& all);

/// Returns the error to report if a table lacks a write that `janus_writes` records, or if
/// `janus_keys` was emptied. A table that is locked or damaged is passed over, because its own
/// requests will fail. Throws PostgresError.
std::optional<PostgresError> find_stale_table(Pipeline& server, std::set<Tables> const& all);
/// Queues a statement that divides by zero unless the table has the write, and `janus_grains` has
/// the object id `table_id`.
void queue_mark_guard(Pipeline& server, WriteMark const& mark, TypeTables const& types,
                      std::uint64_t table_id);
/// Works like `queue_mark_guard`, but looks into `janus_writes`, so that it cannot wait for a lock
/// on the mark's table.
void queue_record_guard(Pipeline& server, WriteMark const& mark, std::uint64_t table_id);
/// Queues one statement that reads the slots of marks whose `tables` are the same. It has a row for
/// each mark, which begins with `store_status_sql`, and which `count_reached` interprets.
void queue_mark_reads(Pipeline& server, std::span<WriteMark const> marks);
/// Returns how far the store has the writer's transactions in a slot. The result may be 0 if it is
/// below the count of the mark that was asked for.
std::uint64_t count_reached(Pipeline::Rows const& rows, int row, std::uint64_t writer);

/// Writes the marks of one session. The session holds the advisory lock of a slot, so no other
/// session waits for its marks, and a later session reuses them. Not thread-safe.
class SessionMarks {
public:
    /// Takes the first free slot. It also runs what is queued. Throws PostgresError.
    void begin(Pipeline& server);
    /// Makes the next write of each table compare it with `janus_writes` again.
    void forget() { counts_.clear(); }
    /// Returns whether the statements of `queue` would also guard this mark.
    bool continues(WriteMark const& mark) const;

    /// Identifies the process, and the tables that it knows.
    struct Writer {
        std::uint64_t id = 0;
        std::uint64_t table_id = 0; ///< 0 for any.
        std::function<void(WriteMark const&)> on_committed;
    };
    /// Queues the statements that mark the table. They divide by zero if it lacks writes.
    void queue(Batch& batch, MarkedTable const& table, Writer const& writer);

private:
    struct LastMark {
        std::uint64_t count = 0;
        std::uint64_t transaction = 0; // the `xmin` of its row
    };

    void queue_first(Batch& batch, MarkedTable const& table, std::uint64_t writer);

    std::uint64_t slot_ = 0;
    std::map<MarkedTable, LastMark> counts_; // of the tables that this session has marked
};

} // namespace janus::detail
