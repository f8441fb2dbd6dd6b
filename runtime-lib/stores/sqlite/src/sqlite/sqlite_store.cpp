// The store in an SQLite file. SqliteStore, at the end, runs each batch of requests as one
// transaction. It relies on the watch for restores, which comes first.

#include "sqlite/sqlite_store.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <new>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <sqlite3.h>

#include <janus/seams.hpp>

#include "seams/lock.hpp"
#include "seams/node_clock.hpp"
#include "seams/threads.hpp"
#include "sqlite/entry_rows.hpp"
#include "sqlite/grain_rows.hpp"
#include "sqlite/process_lock.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "sqlite/sqlite_members.hpp"
#include "sqlite/sqlite_views.hpp"
#include "sqlite/store_file.hpp"
#include "store/batching_store.hpp"
#include "store/store_engine.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- restores under a running process

namespace {

// The process is about to end, so it waits only briefly for other connections.
void try_empty_log(SqliteConnection& connection)
{
    constexpr int timeout_ms = 200;
    sqlite3_busy_timeout(connection.handle(), timeout_ms);
    connection.try_run("PRAGMA wal_checkpoint(TRUNCATE)");
}

// RestoreWatch notices that an SQLite store was replaced or set back under this process, and then
// ends the process. Once a second it raises the counter of this process, on a thread and a
// connection of its own. See docs/internals/restores.md.
class RestoreWatch {
public:
    // `path` must be absolute. The references must outlive this object. Throws SqliteError.
    // A checkpoint follows each commit of the counter, because a counter that stayed in the log
    // would survive a copy over the file. The commit needs no sync, because a power cut ends the
    // process too.
    RestoreWatch(StoreFile& file, std::string const& path, Log& log)
        : file_(file), path_(path), log_(log),
          resolved_path_(sqlite3_db_filename(file.connection().handle(), "main")),
          read_schema_version_(file.connection(), "PRAGMA schema_version"), connection_(path),
          alarm_([] { return time_since_boot().nanoseconds(); }, [this] { raise_counter(); })
    {
        connection_.wait_when_busy();
        connection_.run(
            "PRAGMA synchronous=NORMAL; PRAGMA fullfsync=ON; PRAGMA wal_autocheckpoint=1");
        raise_counter();
    }

    // Keeps the closing connection from writing its log into a file that has been replaced.
    ~RestoreWatch()
    {
        alarm_.stop();
        if (!detach_if_replaced(connection_).empty()) {
            sqlite3_db_config(file_.connection().handle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1,
                              nullptr);
        }
    }

    // Compares the inodes and the counter. Call it, on any thread, before opening a connection.
    void check_store()
    {
        LockGuard const guard(connection_lock_);
        check_files(connection_);
        // Cached pages would hide a copy over the file.
        sqlite3_db_release_memory(connection_.handle());
        if (has_lost_counter()) {
            // After a copy over the file, the next process would apply the former log to that copy.
            try_empty_log(connection_);
            exit_for_replaced_store(log_, path_,
                                    "the counter of this process is missing or has gone back");
        }
    }

    // Only the store's thread may call the other methods.

    // Compares the inodes. Call it before each transaction that writes.
    void before_writing() { check_files(file_.connection()); }

    // Call it at the start of each transaction. Throws SqliteError.
    void follow_schema()
    try {
        read_schema_version_.step();
        std::int64_t const version = read_schema_version_.number(0);
        read_schema_version_.reset();
        if (version != schema_version_) {
            is_restore_unfinished_ = read_sqlite_mark(file_.connection()) != no_restore;
        }
        schema_version_ = version;
    } catch (SqliteError const& error) {
        read_schema_version_.reset();
        // A damaged page must fail only the requests that need it.
        if (error.code() != SQLITE_CORRUPT) {
            throw;
        }
    }

    // Returns whether the last `follow_schema` has found the mark of an unfinished restore.
    bool is_restore_unfinished() const { return is_restore_unfinished_; }

private:
    // Returns how the file or its log was replaced, or an empty string. If the file was replaced,
    // it completes the former file, and moves the former log away from the new one.
    std::string detach_if_replaced(SqliteConnection& connection) const
    {
        bool const has_same_log = FileId::of(log_path_).value_or(log_id_) == log_id_;
        if (FileId::of(path_).value_or(file_id_) == file_id_) {
            return has_same_log ? "" : "its write-ahead log was deleted or replaced";
        }
        // The former file may still exist under another name, and should then be complete.
        try_empty_log(connection);
        // SQLite would apply whatever reaches the former log to the new file, and so corrupt that
        // file.
        if (has_same_log && FileId::of(resolved_path_) != file_id_) {
            std::remove((resolved_path_ + "-shm").c_str());
            std::rename(log_path_.c_str(), (log_path_ + ".replaced").c_str());
        }
        return "its file was deleted, moved or replaced";
    }

    void check_files(SqliteConnection& connection) const
    {
        if (std::string const change = detach_if_replaced(connection); !change.empty()) {
            exit_for_replaced_store(log_, path_, change);
        }
    }

    bool has_lost_counter()
    try {
        SqliteStatement find(connection_,
                             "SELECT 1 FROM processes WHERE number = ? AND counter >= ?");
        return !find.bind(1, file_.process_number()).bind(2, counter_).step();
    } catch (SqliteError const& error) {
        // Other errors, such as a lock or a failing disk, say nothing about the contents of the
        // store.
        return error.code() == SQLITE_ERROR || error.code() == SQLITE_CORRUPT ||
               error.code() == SQLITE_NOTADB;
    }

    // The condition keeps the update from hiding a restore that has followed the check. After an
    // error the next attempt follows in a second, and the requests of grains report the outage.
    void raise_counter()
    {
        alarm_.set((time_since_boot() + seconds(1)).millis());
        try {
            check_store();
            LockGuard const guard(connection_lock_);
            SqliteStatement raise(
                connection_,
                "UPDATE processes SET counter = ?2 + 1 WHERE number = ?1 AND counter >= ?2");
            raise.bind(1, file_.process_number()).bind(2, counter_).run();
            counter_ += connection_.changes();
        } catch (SqliteError const&) {
        } catch (std::bad_alloc const&) {
        }
    }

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

// -- the store

// Returns whether a retry would fail again. Any other error, such as a full or failing disk, a lock
// or a lack of memory, may be transient.
bool is_permanent(SqliteError const& error)
{
    int const code = error.code();
    return code == SQLITE_CORRUPT || code == SQLITE_TOOBIG || code == SQLITE_CONSTRAINT ||
           code == SQLITE_MISMATCH;
}

// The code of an SqliteError that rolls back the rows which a group has written before a conflict.
// That is rare, whereas a savepoint would make every group copy the pages that it changes.
constexpr int conflict_in_group = -1;

// Returns the name of the unique index on exposed fields that has caused the error, or nothing.
// SQLite names an index only if it has expressions, which no primary key of the store has.
std::optional<std::string_view> violated_index(SqliteError const& error)
{
    constexpr std::string_view prefix = "UNIQUE constraint failed: index ";
    std::string_view const text = error.what();
    if (error.code() != SQLITE_CONSTRAINT || !text.starts_with(prefix)) {
        return std::nullopt;
    }
    return text.substr(prefix.size());
}

// SqliteStore keeps grains in an SQLite file, in WAL mode with synchronous=FULL.
class SqliteStore final : public BatchingStore, public StoreViews, public StoreDiagnosis {
public:
    SqliteStore(std::string const& path, StoreFile::Mode mode)
        : BatchingStore(path), file_(path, mode), rows_(file_, tables_)
    {
        may_have_tables_ = file_.format() >= store_format_with_entries;
    }

    ~SqliteStore() override { queue_.stop(); }

    StoreFeatures features() override
    {
        return {.views = this,
                .diagnosis = this,
                .purging = this,
                .marking = &marking_,
                .tables = this,
                .max_state_bytes = GrainRows::max_piece_bytes};
    }
    void use_view(ViewRequest const& request, ViewUsed done) override
    {
        views_.submit(request, std::move(done));
    }

    void set_log(Log& log) override
    {
        if (std::optional<std::int64_t> const from = file_.migrated_from()) {
            log.write(LogLevel::warning,
                      fmt::format("store '{}': {}", name(), migrated_store_text(*from)));
        }
    }

    std::uint64_t owner() const override { return static_cast<std::uint64_t>(file_.own_number()); }
    void renew_owner() override { file_.renew_number(); }

    // No other connection can reach a database that SQLite keeps in memory.
    void allow_tables() override
    try {
        if (!may_have_tables_ && name() != ":memory:") {
            before_connecting();
            allow_sqlite_entries(name());
        }
        may_have_tables_ = true;
    } catch (SqliteError const& error) {
        throw StoreError(log_line_for(name(), error));
    }

    // A database that SQLite keeps in memory has no file to watch.
    void exit_when_replaced(Log& log) override
    try {
        std::error_code error;
        if (auto const path = std::filesystem::absolute(name(), error); exists(path, error)) {
            watch_.emplace(file_, path.string(), log);
        }
    } catch (SqliteError const& error) {
        throw StoreError(log_line_for(name(), error));
    }

    void watch_clock(NodeClock& clock) override
    {
        if (clock.is_real() && !file_.is_read_only()) {
            clock.begin_alone(clock_record_.emplace(file_.lock_file()).jump());
        }
    }

    Timestamp deleted_logical_time() const override { return file_.deleted_logical_time(); }

    std::unique_ptr<MemberTable> open_members() override
    try {
        before_connecting();
        return open_sqlite_members(name(), file_.is_read_only());
    } catch (SqliteError const& error) {
        throw StoreError(log_line_for(name(), error));
    }

private:
    enum class Stage : std::uint8_t { begin, requests, commit }; // how far a transaction got

    void enqueue(Request&& request) override { queue_.add(std::move(request)); }
    void enqueue_commit(StoreWrite&& write, Committed&& done) override
    {
        queue_.add_commit(std::move(write), std::move(done));
    }

    // Runs all requests in one transaction. If one fails, the transaction is rolled back. The
    // earlier requests, the failed one and the later ones are then retried in three separate
    // transactions, so that a request fails only if it fails on its own.
    void run(Requests requests)
    {
        if (requests.empty()) {
            return;
        }
        Stage stage = Stage::begin;
        std::size_t reached = 0;
        std::optional<SqliteError> error;
        try {
            begin(requests);
            stage = Stage::requests;
            for (; reached < requests.size(); ++reached) {
                run_one(requests[reached]);
            }
            stage = Stage::commit;
            commit_transaction(requests);
            return;
        } catch (SqliteError const& caught) {
            error = caught;
        } catch (std::bad_alloc const&) {
            error = SqliteError(SQLITE_NOMEM, "out of memory");
        }
        // If SQLite has ended the transaction by itself, it may have committed it.
        bool const is_outcome_unknown =
            stage == Stage::commit && !file_.connection().in_transaction();
        roll_back();
        if (requests.size() == 1 && try_load_without_space(requests[0], *error)) {
            return;
        }
        if (stage == Stage::requests && requests.size() == 1) {
            return fail_alone(requests[0], *error);
        }
        if (stage == Stage::begin || requests.size() == 1) {
            return fail(requests, {log_line_for(name(), *error)}, is_outcome_unknown);
        }
        if (stage == Stage::commit) {
            return run_each(requests, is_outcome_unknown);
        }
        run(requests.first(reached));
        run(requests.subspan(reached, 1));
        run(requests.subspan(reached + 1));
    }

    // A quota and the limit on a file's size cause the code of a failing disk.
    bool try_load_without_space(Request& request, SqliteError const& error)
    try {
        if (request.call != Call::load ||
            (error.code() != SQLITE_FULL && error.code() != SQLITE_IOERR) ||
            (watch_ && watch_->is_restore_unfinished())) {
            return false;
        }
        begin_reading_.run();
        tables_.refresh();
        request.load_result = rows_.load_unclaimed(request.write.key, request.max_bytes);
        roll_back();
        return true;
    } catch (SqliteError const&) {
        roll_back();
        return false;
    }

    // Reports an error that the request has caused in a transaction of its own.
    void fail_alone(Request& request, SqliteError const& error)
    {
        if (error.code() == conflict_in_group) {
            request.commit_result = {StoreStatus::conflict, request.write.expect_etag};
        } else if (auto const index = violated_index(error)) {
            request.commit_result = refused_as_duplicate(name(), *index);
        } else {
            fail(Requests(&request, 1), {log_line_for(name(), error), is_permanent(error)},
                 /*is_outcome_unknown=*/false);
        }
    }

    // Retries the requests one by one after a failed COMMIT. If that COMMIT took effect anyway,
    // each write or claim conflicts with its own first attempt. The status of a second attempt that
    // fails is therefore `unknown`, so that the caller reads the row.
    void run_each(Requests requests, bool was_outcome_unknown)
    {
        for (Request& request : requests) {
            run(Requests(&request, 1));
            StoreStatus& status =
                request.committed ? request.commit_result.status : request.load_result.status;
            bool const changes_row = request.committed || request.call == Call::claim;
            if (was_outcome_unknown && changes_row &&
                (status == StoreStatus::conflict || status == StoreStatus::unavailable)) {
                status = StoreStatus::unknown;
            }
        }
    }

    // Only batches with commits are synced. A claim need not survive a power cut, because its
    // process does not either.
    void begin(Requests requests)
    {
        bool const syncs =
            std::any_of(requests.begin(), requests.end(),
                        [](Request const& request) { return bool(request.committed); });
        if (syncs != syncs_) {
            syncs_.reset(); // a failed PRAGMA may still have taken effect
            file_.connection().run(syncs ? "PRAGMA synchronous=FULL" : "PRAGMA synchronous=NORMAL");
            syncs_ = syncs;
        }
        // Inside the transaction, a damaged list of tables would fail the COMMIT.
        if (!tables_.is_known()) {
            tables_.refresh();
        }
        // A batch that only reads, as a backup does, must not block writers.
        bool const is_read_only = std::ranges::all_of(requests, &Request::only_reads);
        if (watch_ && !is_read_only) {
            watch_->before_writing();
        }
        (is_read_only ? begin_reading_ : begin_writing_).run();
        if (watch_) {
            watch_->follow_schema();
        }
        tables_.refresh();
    }

    void run_one(Request& request)
    {
        if (watch_ && watch_->is_restore_unfinished() && try_refuse_activation(request)) {
            return;
        }
        StoreWrite const& write = request.write;
        switch (request.call) {
        case Call::read:
            request.load_result = {StoreStatus::done, rows_.read(write.key, request.max_bytes)};
            break;
        case Call::locate:
            request.load_result = {StoreStatus::done, rows_.locate(write.key, request.max_bytes)};
            break;
        case Call::claim:
            request.load_result = rows_.claim({write.key, request.from, write.epoch, request.to,
                                               request.only_if_owner_dead, request.from_any,
                                               /*is_deferred=*/false, request.max_bytes});
            break;
        case Call::load:
            request.load_result = rows_.load(write.key, request.max_bytes);
            break;
        case Call::commit:
            request.commit_result = write_row(write, owner());
            if (write.guests && request.commit_result.status == StoreStatus::done) {
                write_guests(*write.guests);
            }
            break;
        case Call::candidates:
            request.purge->found = ensure_purging().list(request.purge->query);
            request.purge->has_retired_tables = entries_.has_retired_tables();
            request.list_result = {StoreStatus::done};
            break;
        case Call::edit:
            request.commit_result = edit_row(request.purge->edit);
            break;
        case Call::read_entries:
        case Call::list_tables:
        case Call::purge_entries:
            run_for_tables(request, *request.table);
            break;
        case Call::prove: // is never sent, because a heartbeat proves the same
        case Call::ping:
            request.list_result = {StoreStatus::done};
            break;
        case Call::release:
            rows_.release(write.key);
            break;
        case Call::list:
            request.list_result = rows_.list(write.key, request.limit);
            break;
        case Call::due:
            request.list_result =
                rows_.due(request.due_from.millis(), request.due_until.millis(), request.limit);
            break;
        }
    }

    void run_for_tables(Request& request, TableCall& call)
    {
        request.load_result = {StoreStatus::done, {}};
        request.list_result = {StoreStatus::done};
        if (request.call == Call::list_tables) {
            call.tags = entries_.list(request.write.key);
        } else if (request.call == Call::purge_entries) {
            call.purged = entries_.purge(request.limit);
        } else if (!entries_.try_read(call)) {
            request.load_result = damaged_entry();
        }
    }

    CommitResult edit_row(RowEdit const& change)
    {
        CommitResult result = ensure_purging().edit(change);
        if (change.kind == RowEdit::Kind::remove && result.status == StoreStatus::done) {
            entries_.retire(change.key);
        }
        return result;
    }

    CommitResult write_row(StoreWrite const& write, std::uint64_t row_owner)
    {
        CommitResult result = rows_.write(write, row_owner);
        if (write.purge_at.is_set() && result.status == StoreStatus::done) {
            ensure_purging().schedule(write);
        }
        if ((write.tables || retires_all_tables(write)) && result.status == StoreStatus::done) {
            entries_.apply(write);
        }
        return result;
    }

    void write_guests(std::vector<GuestWrite> const& guests)
    {
        for (GuestWrite const& guest : guests) {
            if (write_row(guest.write, guest.owner).status != StoreStatus::done) {
                throw SqliteError(conflict_in_group, "the row of a guest has changed");
            }
        }
    }

    void commit_transaction(Requests requests)
    {
        // A grain needs this time only from its activation on, so plain writes do not read it.
        auto const is_plain_write = [](Request const& request) {
            return request.call == Call::commit;
        };
        if (!file_.is_read_only() && !std::ranges::all_of(requests, is_plain_write)) {
            file_.refresh_deleted_logical_time();
        }
        std::optional<GatheredWrites> gathered;
        if (*syncs_) {
            gathered.emplace(file_.connection().handle(), log_buffer_);
        }
        commit_.run();
    }

    void roll_back()
    {
        rows_.reset();
        if (file_.connection().in_transaction()) {
            file_.connection().try_run("ROLLBACK");
        }
    }

    void before_connecting()
    {
        if (watch_) {
            watch_->check_store();
        }
    }

    RowPurging& ensure_purging() { return purging_ ? *purging_ : purging_.emplace(file_, tables_); }

    StoreFile file_;
    std::optional<ClockRecord> clock_record_;
    RowTables tables_{file_.connection()};
    GrainRows rows_;
    EntryRows entries_{file_, tables_};
    std::optional<RowPurging> purging_;
    SqliteStatement begin_reading_{file_.connection(), "BEGIN"};
    SqliteStatement begin_writing_{file_.connection(), "BEGIN IMMEDIATE"};
    SqliteStatement commit_{file_.connection(), "COMMIT"};
    SqliteMarking marking_{name(), *this};
    std::string log_buffer_;
    std::optional<bool> syncs_ = true; // whether commits sync; empty if unknown
    std::optional<RestoreWatch> watch_;
    ViewThreads views_{
        [this] { return make_sqlite_views(name(), [this] { before_connecting(); }); }};
    BatchQueue queue_{[this](Requests batch) {
        run(batch);
        report(batch);
    }};
};

} // namespace

std::unique_ptr<Store> open_sqlite_for_reading(std::string const& path)
try {
    return std::make_unique<SqliteStore>(path, StoreFile::Mode::read);
} catch (SqliteError const& error) {
    throw StoreError(log_line_for(path, error));
}

std::unique_ptr<Store> open_sqlite_for_restore(std::string const& path)
{
    return std::make_unique<SqliteStore>(path, StoreFile::Mode::restore);
}

} // namespace janus::detail

std::unique_ptr<janus::Store> janus::open_sqlite_store(std::string const& path)
{
    return std::make_unique<detail::SqliteStore>(path, detail::StoreFile::Mode::write);
}
