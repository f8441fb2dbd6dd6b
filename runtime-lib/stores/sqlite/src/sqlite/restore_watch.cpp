#include "sqlite/restore_watch.hpp"

#include <cstdio>
#include <new>

#include <fmt/format.h>
#include <sqlite3.h>

#include "sqlite/sqlite_restore_mark.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

namespace {

// The process is about to end, so it waits only briefly for other connections.
void try_empty_log(SqliteConnection& connection)
{
    constexpr int timeout_ms = 200;
    sqlite3_busy_timeout(connection.handle(), timeout_ms);
    connection.try_run("PRAGMA wal_checkpoint(TRUNCATE)");
}

} // namespace

// A checkpoint follows each commit of the counter, because a counter that stayed in the log would
// survive a copy over the file. The commit needs no sync, because a power cut ends the process too.
RestoreWatch::RestoreWatch(StoreFile& file, std::string const& path, Log& log)
    : file_(file), path_(path), log_(log),
      resolved_path_(sqlite3_db_filename(file.connection().handle(), "main")),
      read_schema_version_(file.connection(), "PRAGMA schema_version"), connection_(path),
      alarm_([] { return time_since_boot().nanoseconds(); }, [this] { raise_counter(); })
{
    connection_.wait_when_busy();
    connection_.run("PRAGMA synchronous=NORMAL; PRAGMA fullfsync=ON; PRAGMA wal_autocheckpoint=1");
    raise_counter();
}

RestoreWatch::~RestoreWatch()
{
    alarm_.stop();
    if (!find_replaced_file(connection_).empty()) {
        sqlite3_db_config(file_.connection().handle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1,
                          nullptr);
    }
}

std::string RestoreWatch::find_replaced_file(SqliteConnection& connection) const
{
    bool const has_same_log = FileId::of(log_path_).value_or(log_id_) == log_id_;
    if (FileId::of(path_).value_or(file_id_) == file_id_) {
        return has_same_log ? "" : "its write-ahead log was deleted or replaced";
    }
    // The former file may still exist under another name, and should then be complete.
    try_empty_log(connection);
    // SQLite would apply whatever reaches the former log to the new file, and so corrupt that file.
    if (has_same_log && FileId::of(resolved_path_) != file_id_) {
        std::remove((resolved_path_ + "-shm").c_str());
        std::rename(log_path_.c_str(), (log_path_ + ".replaced").c_str());
    }
    return "its file was deleted, moved or replaced";
}

void RestoreWatch::check_files(SqliteConnection& connection) const
{
    if (std::string const change = find_replaced_file(connection); !change.empty()) {
        exit_for_replaced_store(log_, path_, change);
    }
}

bool RestoreWatch::has_lost_counter()
try {
    SqliteStatement find(connection_, "SELECT 1 FROM processes WHERE number = ? AND counter >= ?");
    return !find.bind(1, file_.process_number()).bind(2, counter_).step();
} catch (SqliteError const& error) {
    // Other errors, such as a lock or a failing disk, say nothing about the contents of the store.
    return error.code() == SQLITE_ERROR || error.code() == SQLITE_CORRUPT ||
           error.code() == SQLITE_NOTADB;
}

void RestoreWatch::check_store()
{
    LockGuard const guard(connection_lock_);
    check_files(connection_);
    sqlite3_db_release_memory(connection_.handle()); // cached pages would hide a copy over the file
    if (has_lost_counter()) {
        // After a copy over the file, the next process would apply the former log to that copy.
        try_empty_log(connection_);
        exit_for_replaced_store(log_, path_,
                                "the counter of this process is missing or has gone back");
    }
}

// The condition keeps the update from hiding a restore that has followed the check. After an error
// the next attempt follows in a second, and the requests of grains report the outage.
void RestoreWatch::raise_counter()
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

void RestoreWatch::follow_schema()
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

} // namespace janus::detail
