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
#include "store/boot_time.hpp"
#include "store/replaced_store.hpp"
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
    if (watch_alarm_) {
        watch_alarm_->stop();
    }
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
{
    std::error_code error;
    watched_path_ = std::filesystem::absolute(name(), error).string();
    if (!std::filesystem::exists(watched_path_, error)) {
        return;
    }
    watch_alarm_.emplace([] { return time_since_boot().nanoseconds(); }, [this] { wake_watch(); });
    watch_log_ = &log;
    wake_watch();
}

// An idle store runs a transaction too, so that its grains do not keep replying from a lost state.
void SqliteStore::wake_watch()
{
    list({}, 0, [this](ListResult const&) {
        watch_alarm_->set((time_since_boot() + seconds(1)).millis());
    });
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
        if (watch_) {
            watch_->after_commit();
        }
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
    if (Log* const log = watch_log_; log != nullptr && !watch_) {
        watch_.emplace(file_, watched_path_, *log);
    }
    if (watch_) {
        watch_->check_file();
    }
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
    (is_read_only ? begin_reading_ : begin_writing_).run();
    if (watch_) {
        watch_->follow_schema();
        if (syncs) {
            watch_->before_writes();
        }
    }
    tables_.refresh();
    if (std::string const loss = watch_ ? file_.find_new_loss(!is_read_only) : ""; !loss.empty()) {
        exit_for_replaced_store(*watch_log_, watched_path_, loss);
    }
    changes_at_begin_ = file_.connection().total_changes();
}

void SqliteStore::note_last_writes(Requests requests)
{
    std::vector<std::string_view> types;
    for (auto request = requests.rbegin(); request != requests.rend(); ++request) {
        RowEdit const* const edit = request->call == Call::edit ? &request->purge->edit : nullptr;
        std::string_view const type = request->write.key.type;
        if (!request->committed || request->commit_result.status != StoreStatus::done ||
            (edit != nullptr && edit->kind == RowEdit::Kind::postpone) ||
            std::ranges::find(types, type) != types.end()) {
            continue;
        }
        types.push_back(type);
        if (edit != nullptr) {
            file_.progress().note_last_edit(type);
        } else {
            file_.progress().note_last_write(request->write);
        }
    }
}

void SqliteStore::commit_transaction(Requests requests)
{
    if (file_.connection().total_changes() == changes_at_begin_) {
        return commit_.run();
    }
    note_last_writes(requests);
    file_.progress().advance();
    std::optional<GatheredWrites> gathered;
    if (*syncs_) {
        gathered.emplace(file_.connection().handle(), log_buffer_);
    }
    commit_.run();
    CommitId const commit = file_.progress().confirm();
    if (*syncs_) {
        file_.acknowledge(commit);
    }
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
    if (watch_) {
        watch_->after_rollback();
    }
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
