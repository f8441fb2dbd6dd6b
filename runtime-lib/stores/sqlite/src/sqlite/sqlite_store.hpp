#pragma once
// SqliteStore keeps grains in an SQLite file, in WAL mode with synchronous=FULL.

#include <janus/seams.hpp>

#include "seams/lock.hpp"
#include "seams/threads.hpp"
#include "sqlite/grain_rows.hpp"
#include "sqlite/process_lock.hpp"
#include "sqlite/sqlite_views.hpp"
#include "sqlite/store_file.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

// RestoreWatch notices that an SQLite store was replaced or set back under this process, and then
// ends the process. Once a second it raises the counter of this process, on a thread and a
// connection of its own. See docs/internals/restores.md.
class RestoreWatch {
public:
    /// `path` must be absolute. The references must outlive this object. Throws SqliteError.
    RestoreWatch(StoreFile& file, std::string const& path, Log& log);
    /// Keeps the closing connection from writing its log into a file that has been replaced.
    ~RestoreWatch();

    /// Compares the inodes and the counter. Call it, on any thread, before opening a connection.
    void check_store();

    // Only the store's thread may call the other methods.

    /// Compares the inodes. Call it before each transaction that writes.
    void before_writing() { check_files(file_.connection()); }
    /// Call it at the start of each transaction. Throws SqliteError.
    void follow_schema();
    /// Returns whether the last `follow_schema` has found the mark of an unfinished restore.
    bool is_restore_unfinished() const { return is_restore_unfinished_; }

private:
    std::string find_replaced_file(SqliteConnection& connection) const;
    void check_files(SqliteConnection& connection) const;
    bool has_lost_counter();
    void raise_counter();

    StoreFile& file_;
    std::string const path_;
    Log& log_;
    std::string const resolved_path_; // without symbolic links; the log is next to this path
    std::string const log_path_ = resolved_path_ + "-wal";
    FileId const file_id_ = FileId::of(path_).value_or(FileId());
    FileId const log_id_ = FileId::of(log_path_).value_or(FileId());
    bool is_restore_unfinished_ = false;
    SqliteStatement read_schema_version_;
    std::int64_t schema_version_ = 0; // as of the last transaction
    Lock connection_lock_;            // guards the next two fields
    SqliteConnection connection_;
    std::int64_t counter_ = 0; // the last value whose commit has succeeded
    AlarmThread alarm_;
};

class SqliteStore final : public BatchingStore, public StoreViews, public StoreDiagnosis {
public:
    SqliteStore(std::string const& path, StoreFile::Mode mode);
    ~SqliteStore() override;

    StoreFeatures features() override
    {
        return {.views = this, .diagnosis = this, .purging = this, .marking = &marking_};
    }
    void use_view(ViewRequest const& request, ViewUsed done) override
    {
        views_.submit(request, std::move(done));
    }
    std::vector<StoredType> types(StoreUser const& user) override;
    std::uint64_t owner() const override { return static_cast<std::uint64_t>(file_.own_number()); }
    void renew_owner() override { file_.renew_number(); }
    void read_from_snapshot() override { wants_snapshot_ = true; }
    void exit_when_replaced(Log& log) override;
    void watch_clock(NodeClock& clock) override;
    Timestamp deleted_logical_time() const override { return file_.deleted_logical_time(); }
    std::unique_ptr<MemberTable> open_members() override;

private:
    enum class Stage : std::uint8_t { begin, requests, commit }; // how far a transaction got

    void enqueue(Request&& request) override { queue_.add(std::move(request)); }
    void enqueue_commit(StoreWrite&& write, Committed&& done) override
    {
        queue_.add_commit(std::move(write), std::move(done));
    }
    void run(Requests requests);
    void run_in_snapshot(Requests requests);
    void run_each(Requests requests, bool was_outcome_unknown);
    void begin(Requests requests);
    void run_one(Request& request);
    void commit_transaction(Requests requests);
    void roll_back();
    void before_connecting();
    RowPurging& ensure_purging() { return purging_ ? *purging_ : purging_.emplace(file_, tables_); }

    StoreFile file_;
    std::optional<ClockRecord> clock_record_;
    RowTables tables_{file_.connection()};
    GrainRows rows_;
    std::optional<RowPurging> purging_;
    SqliteStatement begin_reading_{file_.connection(), "BEGIN"};
    SqliteStatement begin_writing_{file_.connection(), "BEGIN IMMEDIATE"};
    SqliteStatement commit_{file_.connection(), "COMMIT"};
    SqliteMarking marking_{name()};
    std::string log_buffer_;
    std::optional<bool> syncs_ = true; // whether commits sync; empty if unknown
    std::atomic<bool> wants_snapshot_{false};
    bool has_begun_snapshot_ = false;
    std::optional<RestoreWatch> watch_;
    ViewThreads views_{
        [this] { return make_sqlite_views(name(), [this] { before_connecting(); }); }};
    BatchQueue queue_{[this](Requests batch) {
        run(batch);
        report(batch);
    }};
};

/// Implements `StoreEngine::open_for_reading`.
std::unique_ptr<Store> open_sqlite_for_reading(std::string const& path);
/// Implements `StoreEngine::open_for_restore`.
std::unique_ptr<Store> open_sqlite_for_restore(std::string const& path);

} // namespace janus::detail
