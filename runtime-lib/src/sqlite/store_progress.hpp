#pragma once
// StoreProgress records how far an SQLite store has got, so that a part of the store that was lost
// or set back cannot pass for a store with fewer writes. See docs/internals/damage.md. Only the
// connection's thread may use it. Its methods throw SqliteError.

#include <atomic>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <janus/store.hpp>

#include "sqlite/process_lock.hpp"
#include "sqlite/row_tables.hpp"

namespace janus::detail {

/// Identifies one transaction of one store.
struct CommitId {
    std::uint64_t store_id = 0;     ///< A random number, which copies of the store share.
    std::uint64_t transactions = 0; ///< How many transactions have changed the store.
};

/// Returns the acknowledged commits that the lock file holds. Read them before the
/// transaction that compares them with the store.
std::vector<CommitId> read_acknowledged(ProcessLock const& lock_file);
/// Records a commit that is on the disk. Call it before any write of its transaction is reported.
void write_acknowledged(ProcessLock& lock_file, std::int64_t process_number, CommitId commit);

class StoreProgress {
public:
    static void create_table(SqliteConnection& connection);

    /// The table must exist.
    explicit StoreProgress(SqliteConnection& connection);

    /// Returns why the store lacks one of these transactions, or an empty string. It leaves a
    /// damaged record to `find_stale_part`.
    std::string find_loss(std::span<CommitId const> commits);
    /// Returns which part of the store is older than the rest, or an empty string.
    std::string find_stale_part();
    /// Returns what the store has lost since this connection's last transaction, or an empty
    /// string. Call it after the first read of a transaction. It runs no statement unless another
    /// connection has committed since. A transaction that writes must pass the lock file, because
    /// its count would otherwise hide the loss of another process's writes.
    std::string find_new_loss(ProcessLock const* lock_file);

    /// Records that the table of the write's type has this write. The last call for a type counts.
    void note_last_write(StoreWrite const& write);
    /// Works like `note_last_write` for an edit of the purge, which may have deleted its row.
    void note_last_edit(std::string_view type);
    /// These two implement `StorePurging::deleted_logical_time`. Any thread may call the second.
    void note_deleted(Timestamp logical_time);
    Timestamp deleted_logical_time() const { return deleted_logical_time_; }
    /// Counts the open transaction, just before its commit. The file must be in WAL mode.
    void advance();
    /// Call it after the commit that follows `advance`. Returns the id of that commit.
    CommitId confirm();

private:
    // The value of the table's first row.
    struct Record {
        CommitId commit;
        std::uint64_t checkpointed = 0; // the file has this many transactions without its log
        std::uint64_t page = 0;         // the table's root page when `checkpointed` was set
        Timestamp deleted_logical_time = {};
    };

    static std::optional<Record> decode(std::string_view bytes);
    static std::string encode(Record const& record);
    std::optional<Record> read();
    std::string read_history();
    std::uint64_t root_page();
    unsigned data_version() const;
    bool is_file_older_than_log(Record const& record);
    std::string find_stale_table();
    bool has_write(StoreKey const& key, std::int64_t checksum, std::int64_t write_id);
    void note_row(StoreKey const& key, std::uint64_t checksum, std::uint64_t write_id);

    SqliteConnection& connection_;
    RowTables tables_;
    SqliteStatement read_;
    SqliteStatement write_;
    SqliteStatement note_;
    SqliteStatement read_history_;
    SqliteStatement write_history_;
    std::uint64_t const writer_;         // this connection's id in the writer history
    std::uint64_t written_ = 0;          // the count of this connection's last transaction
    CommitId known_;                     // the last transaction that this connection has seen
    CommitId pending_;                   // of the open transaction
    unsigned known_data_version_ = 0;    // as of `known_`
    bool has_compared_lock_file_ = true; // with `known_`
    std::atomic<Timestamp> deleted_logical_time_{Timestamp()};
    std::set<std::string, std::less<>> damaged_types_; // their first rows cannot be written
};

} // namespace janus::detail
