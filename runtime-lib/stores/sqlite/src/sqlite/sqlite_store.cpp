#include "sqlite/sqlite_store.hpp"

#include <algorithm>
#include <filesystem>
#include <new>
#include <optional>
#include <utility>

#include <sqlite3.h>

#include "seams/node_clock.hpp"
#include "sqlite/error_text.hpp"
#include "sqlite/gathered_writes.hpp"
#include "sqlite/stored_types.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Any other error, such as a full or failing disk, a lock or a lack of memory, may pass.
bool is_permanent(SqliteError const& error)
{
    int const code = error.code();
    return code == SQLITE_CORRUPT || code == SQLITE_TOOBIG || code == SQLITE_CONSTRAINT ||
           code == SQLITE_MISMATCH;
}

} // namespace

SqliteStore::SqliteStore(std::string const& path, StoreFile::Mode mode)
    : BatchingStore(path, std::size_t{512} << 20), file_(path, mode), rows_(file_, tables_)
{}

SqliteStore::~SqliteStore()
{
    queue_.stop();
}

void SqliteStore::watch_clock(NodeClock& clock)
{
    if (clock.is_real() && !file_.is_read_only()) {
        clock.begin_alone(clock_record_.emplace(file_.lock_file()).jump());
    }
}

// A database that SQLite keeps in memory has no file to watch.
void SqliteStore::exit_when_replaced(Log& log)
try {
    std::error_code error;
    if (auto const path = std::filesystem::absolute(name(), error); exists(path, error)) {
        watch_.emplace(file_, path.string(), log);
    }
} catch (SqliteError const& error) {
    throw StoreError(log_line_for(name(), error));
}

void SqliteStore::before_connecting()
{
    if (watch_) {
        watch_->check_store();
    }
}

std::vector<StoredType> SqliteStore::types(StoreUser const& user)
{
    try {
        return types_in(name(), file_, user);
    } catch (SqliteError const&) {
        return {}; // a grain that needs the damaged part will report the error
    }
}

// Runs all requests in one transaction. If one fails, the transaction is rolled back. The earlier
// requests, the failed one and the later ones are then retried in three separate transactions, so
// that a request fails only if it fails on its own.
void SqliteStore::run(Requests requests)
{
    if (requests.empty()) {
        return;
    }
    if (wants_snapshot_) {
        return run_in_snapshot(requests);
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
    bool const is_outcome_unknown = stage == Stage::commit && !file_.connection().in_transaction();
    roll_back();
    if (stage == Stage::begin || requests.size() == 1) {
        bool const is_row_specific = stage == Stage::requests && is_permanent(*error);
        return fail(requests, {log_line_for(name(), *error), is_row_specific}, is_outcome_unknown);
    }
    if (stage == Stage::commit) {
        return run_each(requests, is_outcome_unknown);
    }
    run(requests.first(reached));
    run(requests.subspan(reached, 1));
    run(requests.subspan(reached + 1));
}

// The snapshot is a transaction that stays open until the store is closed. A damaged row fails only
// its own request, unless SQLite has ended the transaction because of it.
void SqliteStore::run_in_snapshot(Requests requests)
{
    for (Request& request : requests) {
        JANUS_ASSERT(request.only_reads());
        try {
            if (!std::exchange(has_begun_snapshot_, true)) {
                begin_reading_.run();
            }
            if (!file_.connection().in_transaction()) {
                throw SqliteError(SQLITE_ABORT, "the snapshot has ended after an error");
            }
            tables_.refresh();
            run_one(request);
        } catch (SqliteError const& error) {
            rows_.reset();
            fail(Requests(&request, 1), {log_line_for(name(), error), is_permanent(error)}, false);
        }
    }
}

// Retries the requests one by one after a failed COMMIT. If that COMMIT took effect anyway, each
// write or claim conflicts with its own first attempt. The status of a second attempt that fails is
// therefore `unknown`, so that the caller reads the row.
void SqliteStore::run_each(Requests requests, bool was_outcome_unknown)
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

// Only batches with commits are synced. A claim need not survive a power cut, because its process
// does not either.
void SqliteStore::begin(Requests requests)
{
    bool const syncs = std::any_of(requests.begin(), requests.end(),
                                   [](Request const& request) { return bool(request.committed); });
    if (syncs != syncs_) {
        syncs_.reset(); // a failed PRAGMA may still have taken effect
        file_.connection().run(syncs ? "PRAGMA synchronous=FULL" : "PRAGMA synchronous=NORMAL");
        syncs_ = syncs;
    }
    if (!tables_.is_known()) { // a damaged list of tables would fail the COMMIT of a transaction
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

void SqliteStore::commit_transaction(Requests requests)
{
    // A grain needs this time only from its activation on, so plain writes do not read it.
    auto const is_plain_write = [](Request const& request) { return request.call == Call::commit; };
    if (!file_.is_read_only() && !std::ranges::all_of(requests, is_plain_write)) {
        file_.refresh_deleted_logical_time();
    }
    std::optional<GatheredWrites> gathered;
    if (*syncs_) {
        gathered.emplace(file_.connection().handle(), log_buffer_);
    }
    commit_.run();
}

void SqliteStore::run_one(Request& request)
{
    if (watch_ && watch_->is_restore_unfinished() && try_refuse_activation(request)) {
        return;
    }
    StoreWrite const& write = request.write;
    switch (request.call) {
    case Call::read:
        request.load_result = {StoreStatus::done, rows_.read(write.key)};
        break;
    case Call::locate:
        request.load_result = {StoreStatus::done, rows_.locate(write.key)};
        break;
    case Call::claim:
        request.load_result = rows_.claim({write.key, request.from, write.epoch, request.to,
                                           request.only_if_owner_dead, request.from_any});
        break;
    case Call::load:
        request.load_result = rows_.load(write.key);
        break;
    case Call::commit:
        request.commit_result = rows_.write(write);
        if (write.purge_at.is_set() && request.commit_result.status == StoreStatus::done) {
            ensure_purging().schedule(write);
        }
        break;
    case Call::candidates:
        request.purge->found = ensure_purging().list(request.purge->query);
        request.list_result = {StoreStatus::done};
        break;
    case Call::edit:
        request.commit_result = ensure_purging().edit(request.purge->edit);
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
        request.list_result = rows_.due(static_cast<std::int64_t>(request.from),
                                        write.next_reminder.millis(), request.limit);
        break;
    }
}

void SqliteStore::roll_back()
{
    rows_.reset();
    if (file_.connection().in_transaction()) {
        file_.connection().try_run("ROLLBACK");
    }
}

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
