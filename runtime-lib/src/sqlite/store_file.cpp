#include "sqlite/store_file.hpp"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <vector>

#include <fmt/format.h>
#include <sqlite3.h>
#include <unistd.h>

#include <janus/store.hpp>

#include "platform/platform.hpp"
#include "sqlite/error_text.hpp"
#include "sqlite/row_purging.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t format_version = sqlite_format_with_views; // the newest one

[[noreturn]] void refuse(std::string const& path, std::string const& why, std::string const& hint)
{
    throw StoreError(fmt::format("cannot use store '{}': {}\n{}", path, why, hint));
}

[[noreturn]] void refuse(std::string const& path, SqliteError const& error)
{
    Explanation const explained = explain(error);
    refuse(path, explained.why, explained.hint);
}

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
    return path;
}

// A copy through SQL text, as `sqlite3 .dump` makes it, has lost the application id and the format
// version. Returns the format that its tables show, or 0 if they are not those of a store.
std::int64_t format_of_sql_copy(SqliteConnection& connection)
{
    return connection.number(R"(
        SELECT 1 + EXISTS (SELECT 1 FROM pragma_table_info('pieces'))
            + EXISTS (SELECT 1 FROM sqlite_master WHERE type = 'index' AND name GLOB 'janus_*')
        FROM pragma_application_id, pragma_user_version
        WHERE application_id = 0 AND user_version = 0
            AND (SELECT group_concat(name) FROM pragma_table_info('grains'))
                GLOB 'type,key,etag,epoch,owner,write_id,revision,stored_at,bytes*'
            AND (SELECT group_concat(name) FROM pragma_table_info('processes'))
                GLOB 'number,process_id*')");
}

} // namespace

StoreFile::StoreFile(std::string const& path, Mode mode)
try : connection_(checked_path(path)) {
    connection_.wait_when_busy();
    if (mode == Mode::read) {
        prepare_reading(path);
        return;
    }
    prepare(path);
    lock_.emplace(path + ".processes");
    take_number();
    delete_claims_of_dead_processes();
} catch (SqliteError const& error) {
    refuse(path, error);
} catch (std::system_error const& error) {
    refuse(path, fmt::format("cannot create its lock file: {}", error.what()),
           "Check the permissions of the folder, or choose another file with --store PATH.");
}

// The checks come before any write, so that a foreign or newer file stays unchanged.
void StoreFile::check_format(std::string const& path)
{
    std::int64_t const tables = connection_.number("SELECT count(*) FROM sqlite_master");
    // This comes before the id is read, because another process may be restoring the id.
    bool const is_sql_copy = format_of_sql_copy(connection_) != 0;
    std::int64_t const owner = connection_.number("PRAGMA application_id");
    std::int64_t const version = connection_.number("PRAGMA user_version");
    if (tables != 0 && owner != sqlite_application_id && !is_sql_copy) {
        refuse(path, "it is the database of another program",
               "It was not changed. Choose another file with --store PATH.");
    }
    if (version > format_version) {
        refuse(
            path,
            fmt::format("it was written by a newer Janus (store format {}, this program knows {})",
                        version, format_version),
            "It was not changed. Build the program with that Janus, or choose another file with "
            "--store PATH.");
    }
}

void StoreFile::prepare_reading(std::string const& path)
{
    connection_.forbid_changes();
    check_format(path);
    if (connection_.number("SELECT count(*) FROM pragma_table_info('grains')"
                           " WHERE name = 'plain_fields'") == 0) {
        refuse(path, "it is empty, or its format is too old to be read without an upgrade",
               "It was not changed. Start the program on it, or on a copy, and try again.");
    }
}

void StoreFile::prepare(std::string const& path)
{
    check_format(path);
    use_write_ahead_log();
    connection_.run("PRAGMA synchronous=FULL");
    // On macOS, a plain fsync leaves the data in the cache of the disk. Other systems ignore this.
    connection_.run("PRAGMA fullfsync=ON");
    connection_.run("BEGIN IMMEDIATE");
    try {
        if (std::int64_t const format = format_of_sql_copy(connection_); format != 0) {
            connection_.run(fmt::format("PRAGMA application_id={}; PRAGMA user_version={}",
                                        sqlite_application_id, format)
                                .c_str());
        } else if (connection_.number("PRAGMA user_version") == 0) {
            create_tables();
        }
        add_optional_columns();
        if (connection_.number("PRAGMA user_version") < 2) {
            upgrade_to_pieces(path);
        }
        add_field_columns();
        add_purge_index(connection_);
        connection_.run("CREATE TABLE IF NOT EXISTS stamp (value BLOB)"); // see FileWatch
        connection_.run("COMMIT");
    } catch (...) {
        connection_.try_run("ROLLBACK");
        throw;
    }
}

// Two connections that switch to WAL mode at the same time would deadlock, so SQLite refuses one of
// them without waiting. An empty transaction does wait for the other connection, and the switch is
// then retried.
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

void StoreFile::create_tables()
{
    connection_.run(("PRAGMA application_id=" + std::to_string(sqlite_application_id)).c_str());
    connection_.run("CREATE TABLE processes ("
                    " number INTEGER PRIMARY KEY AUTOINCREMENT,"
                    " process_id INTEGER NOT NULL)");
    connection_.run("CREATE TABLE grains ("
                    " type TEXT NOT NULL, key BLOB NOT NULL,"
                    " etag INTEGER NOT NULL, epoch INTEGER NOT NULL, owner INTEGER NOT NULL,"
                    " write_id INTEGER NOT NULL, revision INTEGER NOT NULL,"
                    " stored_at INTEGER NOT NULL, bytes BLOB,"
                    " PRIMARY KEY (type, key))");
}

// Adds what older programs can ignore, so that the format version need not change.
void StoreFile::add_optional_columns()
{
    connection_.run("CREATE TABLE IF NOT EXISTS claims ("
                    " type TEXT NOT NULL, key BLOB NOT NULL, owner INTEGER NOT NULL,"
                    " PRIMARY KEY (type, key)) WITHOUT ROWID");
    if (connection_.number("SELECT count(*) FROM pragma_table_info('claims')"
                           " WHERE name = 'epoch'") == 0) {
        connection_.run("ALTER TABLE claims ADD COLUMN epoch INTEGER NOT NULL DEFAULT 1");
    }
    if (connection_.number("SELECT count(*) FROM pragma_table_info('processes')"
                           " WHERE name = 'program'") == 0) {
        connection_.run("ALTER TABLE processes ADD COLUMN program TEXT");
        connection_.run("ALTER TABLE processes ADD COLUMN types TEXT");
        connection_.run("ALTER TABLE processes ADD COLUMN first INTEGER");
    }
}

void StoreFile::add_field_columns()
{
    if (connection_.number("SELECT count(*) FROM pragma_table_info('grains')"
                           " WHERE name = 'indexed_fields'") == 0) {
        connection_.run("ALTER TABLE grains ADD COLUMN indexed_fields TEXT");
        connection_.run("ALTER TABLE grains ADD COLUMN plain_fields TEXT");
    }
}

// A program of format 1 would mistake a state that is stored in pieces for an empty one. It refuses
// an upgraded store when it starts, so the upgrade only has to check for programs that are running
// now.
void StoreFile::upgrade_to_pieces(std::string const& path)
{
    ProcessLock const others(path + ".processes");
    SqliteStatement all(connection_, "SELECT number, process_id FROM processes");
    while (all.step()) {
        if (others.is_held(all.number(0))) {
            refuse(path, fmt::format("process {} uses it with an older Janus", all.number(1)),
                   "It was not changed. Stop that process; the next start upgrades the store.");
        }
    }
    connection_.run("ALTER TABLE grains ADD COLUMN checksum INTEGER NOT NULL DEFAULT 0");
    connection_.run("ALTER TABLE grains ADD COLUMN next_reminder INTEGER NOT NULL DEFAULT 0");
    connection_.run("CREATE INDEX reminders ON grains (next_reminder) WHERE next_reminder > 0");
    connection_.run("CREATE TABLE pieces (type TEXT NOT NULL, key BLOB NOT NULL,"
                    " etag INTEGER NOT NULL, bytes BLOB NOT NULL, UNIQUE (type, key, etag))");
    connection_.run("PRAGMA user_version=2");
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
        if (lock_->hold(own_number_)) {
            connection_.run("COMMIT");
            return;
        }
    }
    throw std::system_error(errno, std::generic_category(), "lock");
}

void StoreFile::renew_number()
{
    std::int64_t const next = own_number_ + (std::int64_t{1} << 32);
    lock_.value().hold(next);
    lock_->release(own_number_.exchange(next));
}

// Such claims are harmless, but would stay forever if their grains are never used again.
void StoreFile::delete_claims_of_dead_processes()
try {
    std::vector<std::int64_t> owners;
    SqliteStatement all(connection_, "SELECT DISTINCT owner FROM claims");
    while (all.step()) {
        owners.push_back(all.number(0));
    }
    all.reset();
    SqliteStatement forget(connection_, "DELETE FROM claims WHERE owner = ?");
    for (std::int64_t const owner : owners) {
        if (!is_alive(owner)) {
            forget.bind(1, owner).run();
        }
    }
} catch (SqliteError const&) {
    return; // the next start tries again
}

bool StoreFile::has_issued_own_number()
{
    return connection_.number("SELECT max(seq) FROM sqlite_sequence WHERE name = 'processes'") >=
           (own_number_ & 0xFFFF'FFFF);
}

bool StoreFile::has_row_ids()
{
    return connection_.number("SELECT wr FROM pragma_table_list('grains')") == 0;
}

std::int64_t StoreFile::process_id(std::int64_t number)
{
    SqliteStatement statement(connection_, "SELECT process_id FROM processes WHERE number = ?");
    statement.bind(1, number & 0xFFFF'FFFF);
    return statement.step() ? statement.number(0) : 0;
}

} // namespace janus::detail
