// Opens the file of an SQLite store: it refuses an unsafe path or a foreign database, creates the
// tables, and gives this process its number. The last part keeps the mark of an unfinished restore.
#include "sqlite/store_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <future>
#include <map>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <unistd.h>

#include <fmt/format.h>
#include <sqlite3.h>

#include <janus/store.hpp>

#include "platform/platform.hpp"
#include "sqlite/entry_rows.hpp"
#include "sqlite/format_migration.hpp"
#include "sqlite/grain_rows.hpp"

namespace janus::detail {

namespace {

// A process locks the byte at this offset plus its first number for as long as it runs. The lock of
// the number itself cannot show that, because `renew_number` releases it.
constexpr std::int64_t running_lock_offset = std::int64_t{1} << 62;

[[noreturn]] void refuse(std::string const& path, std::string const& why, std::string const& hint)
{
    throw StoreError(fmt::format("cannot use store '{}': {}\n{}", path, why, hint));
}

[[noreturn]] void refuse(std::string const& path, SqliteError const& error)
{
    Explanation const explained = explain(error);
    refuse(path, explained.why, explained.hint);
}

// Returns `path`, or throws StoreError if a store there could not be used safely.
std::string const& checked_path(std::string const& path)
{
    namespace fs = std::filesystem;
    std::error_code error;
    fs::path const folder = fs::path(path).has_parent_path() ? fs::path(path).parent_path() : ".";
    if (fs::is_directory(path, error)) {
        refuse(path, "it is a folder", "Name a file with --store PATH.");
    }
    if (!fs::is_directory(folder, error)) {
        refuse(path, fmt::format("there is no folder '{}'", folder.string()),
               "Create the folder, or choose another file with --store PATH.");
    }
    if (fs::exists(path, error) && !fs::is_regular_file(path, error)) {
        refuse(path, "it is not a regular file", "Name a file with --store PATH.");
    }
    int const wanted = fs::exists(path, error) ? R_OK | W_OK : F_OK;
    if (::access(path.c_str(), wanted) != 0 && errno != ENOENT) {
        refuse(path, std::strerror(errno),
               "Check the permissions of the file, or choose another one with --store PATH.");
    }
    if (::access(folder.c_str(), W_OK) != 0) {
        refuse(path, fmt::format("its folder cannot be written to: {}", std::strerror(errno)),
               "Check the permissions of the folder, or choose another file with --store PATH.");
    }
    // File locks and shared memory do not work between machines.
    if (platform::is_on_network_file_system(folder.c_str())) {
        refuse(path, "it is on a network file system, where a store can lose writes",
               "Choose a file on a local disk with --store PATH.");
    }
    if (platform::is_mount_point(path.c_str())) {
        refuse(path,
               "the file is a mount point, so its write-ahead log would be outside the mount, "
               "where a crash can lose writes",
               "Mount the folder that contains the file instead.");
    }
    return path;
}

// Returns `path`. SQLite would create a missing file for all users to read, and gives its log the
// mode of the file. An existing file is never opened here, because closing it would release
// SQLite's locks. SQLite reports any error when it tries again.
std::string const& with_private_file(std::string const& path)
{
    constexpr int flags = O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC;
    if (path != ":memory:") {
        if (int const file = ::open(followed_path_of(path).c_str(), flags, 0600); file >= 0) {
            ::close(file);
        }
    }
    return path;
}

bool has_tables(SqliteConnection& connection)
{
    return connection.number("SELECT count(*) FROM sqlite_master") != 0;
}

void create_tables(SqliteConnection& connection)
{
    create_shared_table(connection);
    connection.run(R"(
        CREATE TABLE janus_format (version INTEGER NOT NULL);
        CREATE TABLE processes (
            number INTEGER PRIMARY KEY AUTOINCREMENT, program TEXT, types TEXT, first INTEGER,
            process_id INTEGER NOT NULL, counter INTEGER NOT NULL DEFAULT 0);
        CREATE TABLE claims (
            type TEXT NOT NULL, key BLOB NOT NULL, owner INTEGER NOT NULL,
            epoch INTEGER NOT NULL DEFAULT 1, PRIMARY KEY (type, key)) WITHOUT ROWID;
        CREATE TABLE pieces (
            type TEXT NOT NULL, key BLOB NOT NULL, etag INTEGER NOT NULL, bytes BLOB NOT NULL,
            UNIQUE (type, key, etag));
        CREATE TABLE janus_deletions (id INTEGER PRIMARY KEY, logical_time INTEGER NOT NULL))");
    connection.run(
        fmt::format("INSERT INTO janus_format VALUES ({})", store_format_with_entries).c_str());
}

void write_sqlite_mark(SqliteConnection& connection, RestoreMark mark)
{
    connection.run("DROP TABLE IF EXISTS janus_restore");
    if (mark != no_restore) {
        connection.run("CREATE TABLE janus_restore (dump INTEGER NOT NULL)");
        SqliteStatement(connection, "INSERT INTO janus_restore VALUES (?)").bind(1, mark).run();
    }
}

// Maps the name of each table and index to its SQL, without white space.
std::map<std::string, std::string> definitions_in(SqliteConnection& connection)
{
    std::map<std::string, std::string> all;
    for (SqliteStatement found(connection, "SELECT name, sql FROM sqlite_master"); found.step();) {
        std::string& sql = all[found.bytes(0)] = found.bytes(1);
        std::erase_if(sql, [](char letter) { return letter == ' ' || letter == '\n'; });
    }
    return all;
}

void require_fitting_parts(SqliteConnection& connection, std::string const& path)
{
    if (std::string const part = find_unfitting_part(connection); !part.empty()) {
        refuse(path, part, fmt::format("It was not changed. {}", damage_hint));
    }
}

} // namespace

std::int64_t sqlite_format_of(SqliteConnection& connection)
{
    std::int64_t format = connection.number("PRAGMA user_version");
    try {
        if (connection.number("SELECT count(*) FROM pragma_table_info('janus_format')") != 0) {
            format = std::max(format, connection.number("SELECT max(version) FROM janus_format"));
        }
    } catch (SqliteError const& error) {
        if (error.code() != SQLITE_CORRUPT || format == 0) {
            throw;
        }
    }
    return format;
}

void allow_sqlite_entries(std::string const& path)
{
    SqliteConnection connection(path);
    connection.wait_when_busy();
    connection.run("PRAGMA synchronous=FULL; PRAGMA fullfsync=ON; BEGIN IMMEDIATE");
    if (sqlite_format_of(connection) < store_format_with_entries) {
        constexpr char const* raise =
            "UPDATE janus_format SET version = {0}; PRAGMA user_version={0}; COMMIT";
        connection.run(fmt::format(raise, store_format_with_entries).c_str());
    }
}

std::string find_unfitting_part(SqliteConnection& connection)
{
    std::int64_t const format = sqlite_format_of(connection);
    if (format < store_format) {
        return {};
    }
    SqliteConnection model(":memory:");
    create_tables(model);
    if (format > store_format || has_entry_tables(connection)) {
        create_entry_tables(model);
    }
    std::map<std::string, std::string> const present = definitions_in(connection);
    for (auto const& [name, sql] : definitions_in(model)) {
        if (auto const found = present.find(name); found == present.end() || found->second != sql) {
            return fmt::format("its table or index `{}` is missing or was changed", name);
        }
    }
    return {};
}

// The tables identify a store and its format, because a copy through SQL text, as `sqlite3 .dump`
// makes it, has lost the application id and the user version.
std::int64_t require_sqlite_store(SqliteConnection& connection, std::string const& path)
{
    if (!has_tables(connection)) {
        refuse(path, "it is empty",
               "It was not changed. Check the path, or start the program on it first.");
    }
    if (connection.number("PRAGMA application_id") != sqlite_application_id &&
        connection.number("SELECT count(*) FROM pragma_table_info('grains')"
                          " WHERE name IN ('etag', 'epoch', 'write_id')") != 3) {
        refuse(path, "it is not a Janus store, but the database of another program",
               "It was not changed. Choose another file with --store PATH.");
    }
    std::int64_t const format = sqlite_format_of(connection);
    require_store_format(path, format);
    return format;
}

StoreFile::StoreFile(std::string const& path, Mode mode)
try : connection_(with_private_file(checked_path(path))) {
    connection_.wait_when_busy();
    // A file that is refused must stay unchanged.
    if (mode == Mode::read) {
        connection_.only_read();
    } else {
        connection_.forbid_changes();
    }
    if (mode == Mode::read || has_tables(connection_)) {
        require_whole(path, mode);
    }
    if (mode != Mode::restore) {
        require_finished_restore(path, read_sqlite_mark(connection_));
    }
    if (mode == Mode::read) {
        return;
    }
    connection_.allow_changes();
    prepare(path, mode);
    lock_.emplace(lock_path_of(path));
    take_number();
    protect_files();
    read_deleted_logical_time_.emplace(connection_, "SELECT logical_time FROM janus_deletions");
    refresh_deleted_logical_time();
} catch (SqliteError const& error) {
    refuse(path, error);
} catch (std::system_error const& error) {
    refuse(path, fmt::format("cannot create its lock file: {}", error.what()),
           "Check the permissions of the folder, or choose another file with --store PATH.");
}

// A reader may open a store whose parts do not fit, so that it can rescue what is left.
void StoreFile::require_whole(std::string const& path, Mode mode)
{
    connection_.run("BEGIN");
    format_ = require_sqlite_store(connection_, path);
    if (mode != Mode::read) {
        require_fitting_parts(connection_, path);
    }
    connection_.try_run("ROLLBACK"); // a COMMIT fails after any read of a damaged page
}

void StoreFile::prepare(std::string const& path, Mode mode)
{
    use_write_ahead_log();
    connection_.run("PRAGMA synchronous=FULL");
    // On macOS, a plain fsync leaves the data in the cache of the disk. Other systems ignore this.
    connection_.run("PRAGMA fullfsync=ON");
    connection_.run("BEGIN IMMEDIATE");
    try {
        std::int64_t format = store_format_with_entries;
        if (has_tables(connection_)) { // another process may have created them just now
            format = require_sqlite_store(connection_, path);
        } else {
            create_tables(connection_);
            write_sqlite_mark(connection_,
                              mode == Mode::restore ? restore_of_any_dump : no_restore);
        }
        if (mode != Mode::restore) {
            require_finished_restore(path, read_sqlite_mark(connection_));
        }
        if (format < store_format) {
            migrate_sqlite_store(connection_, path, format);
            require_fitting_parts(connection_, path);
            migrated_from_ = format;
        }
        format_ = std::max(format, store_format);
        if (!has_entry_tables(connection_)) { // running processes of format 8 ignore them
            create_entry_tables(connection_);
        }
        if (connection_.number("PRAGMA user_version") != format_) {
            connection_.run(fmt::format("PRAGMA application_id={}; PRAGMA user_version={}",
                                        sqlite_application_id, format_)
                                .c_str());
        }
        connection_.run("COMMIT");
    } catch (...) {
        connection_.try_run("ROLLBACK");
        throw;
    }
}

// Two connections that switch to WAL mode at the same time would deadlock, so SQLite refuses one of
// them without waiting. An empty transaction does wait for the other connection, and the switch is
// then retried. See tests/upstream/sqlite_wal_switch_does_not_wait.sh.
void StoreFile::use_write_ahead_log()
{
    constexpr int attempts = 100;
    for (int attempt = 1;; ++attempt) {
        try {
            connection_.run("PRAGMA journal_mode=WAL");
            return;
        } catch (SqliteError const& error) {
            if (error.code() != SQLITE_BUSY || attempt == attempts) {
                throw;
            }
        }
        connection_.run("BEGIN IMMEDIATE");
        connection_.run("COMMIT");
    }
}

// The lock is taken before the commit, so that a process that sees the number also sees the lock. A
// number can already be locked if the store was deleted while another process was using it.
void StoreFile::take_number()
{
    std::string const insert =
        fmt::format("INSERT INTO processes (process_id) VALUES ({})", ::getpid());
    connection_.run("BEGIN IMMEDIATE");
    for (int attempt = 0; attempt < 100; ++attempt) {
        connection_.run(insert.c_str());
        own_number_ = connection_.last_row_id();
        if (lock_->hold(running_lock_offset + own_number_) && lock_->hold(own_number_)) {
            forget_ended_processes();
            connection_.run("COMMIT");
            return;
        }
    }
    throw std::system_error(errno, std::generic_category(), "lock");
}

void StoreFile::forget_ended_processes()
{
    SqliteStatement earlier(connection_, "SELECT number FROM processes WHERE number < ?");
    earlier.bind(1, process_number());
    std::vector<std::int64_t> ended;
    while (earlier.step()) {
        if (!is_alive(running_lock_offset + earlier.number(0))) {
            ended.push_back(earlier.number(0));
        }
    }
    SqliteStatement forget(connection_, "DELETE FROM processes WHERE number = ?");
    for (std::int64_t const number : ended) {
        forget.bind(1, number).run();
    }
}

// The name is empty for a database that SQLite keeps in memory.
void StoreFile::protect_files()
{
    if (std::string const file = sqlite3_db_filename(connection_.handle(), "main"); !file.empty()) {
        for (std::string const& path : {file, file + "-wal", file + "-shm", lock_path_of(file)}) {
            protected_files_.emplace_back(path);
        }
    }
}

void StoreFile::refresh_deleted_logical_time()
{
    SqliteStatement& read = read_deleted_logical_time_.value();
    Timestamp const stored = Timestamp::from_microseconds(read.step() ? read.number(0) : 0);
    read.reset();
    deleted_logical_time_ = std::max(deleted_logical_time_.load(), stored);
}

void StoreFile::renew_number()
{
    std::int64_t const next = own_number_ + (process_mask + 1);
    lock_.value().hold(next);
    lock_->release(own_number_.exchange(next));
}

std::int64_t StoreFile::process_id(std::int64_t number)
{
    SqliteStatement statement(connection_, "SELECT process_id FROM processes WHERE number = ?");
    statement.bind(1, number & process_mask);
    return statement.step() ? statement.number(0) : 0;
}

// -- the mark of an unfinished restore

// A table that has lost its row still marks the store.
RestoreMark read_sqlite_mark(SqliteConnection& connection)
{
    if (connection.number("SELECT count(*) FROM pragma_table_info('janus_restore')") == 0) {
        return no_restore;
    }
    return std::max(static_cast<RestoreMark>(connection.number("SELECT dump FROM janus_restore")),
                    restore_of_any_dump);
}

RestoreMark SqliteMarking::read_restore_mark()
{
    return replace_restore_mark(no_restore, no_restore);
}

// Syncing this commit also syncs all earlier ones, because they precede it in the log.
RestoreMark SqliteMarking::replace_restore_mark(RestoreMark expected, RestoreMark wanted)
try {
    SqliteConnection connection(path_);
    connection.wait_when_busy();
    connection.run("PRAGMA synchronous=FULL; PRAGMA fullfsync=ON; BEGIN IMMEDIATE");
    if (RestoreMark const found = read_sqlite_mark(connection); found != expected) {
        return found;
    }
    write_sqlite_mark(connection, wanted);
    connection.run("COMMIT");
    return wanted;
} catch (SqliteError const& error) {
    throw StoreError(log_line_for(path_, error));
}

bool SqliteMarking::try_insert(std::vector<StoreWrite> writes)
{
    auto guests = std::make_shared<std::vector<GuestWrite>>();
    guests->reserve(writes.size());
    for (StoreWrite& write : writes) {
        write.claim = {.to = store_.owner()};
        if (&write != writes.data()) {
            guests->push_back({std::move(write), store_.owner()});
        }
    }
    writes.at(0).guests = std::move(guests);
    auto const status = std::make_shared<std::promise<StoreStatus>>();
    store_.commit(std::move(writes[0]),
                  [status](CommitResult const& result) { status->set_value(result.status); });
    return status->get_future().get() == StoreStatus::done;
}

} // namespace janus::detail
