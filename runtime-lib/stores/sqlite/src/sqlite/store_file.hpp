#pragma once
// The file of an SQLite store: opening it, checking its format, and marking an unfinished restore.

#include <atomic>
#include <cstdint>
#include <list>
#include <optional>
#include <string>

#include <janus/values/time_values.hpp>

#include "seams/file_system.hpp"
#include "sqlite/process_lock.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

/// Marks a file as a store. Its bytes are "JNUS".
inline constexpr std::int64_t sqlite_application_id = 0x4A4E5553;

/// Returns the format of a store. Throws StoreError unless the file is a store of a format that
/// this program can read. It only reads.
std::int64_t require_sqlite_store(SqliteConnection& connection, std::string const& path);

/// Returns the number of a store's format, without checking it. Throws SqliteError.
std::int64_t sqlite_format_of(SqliteConnection& connection);
/// Implements `StoreTables::allow_tables` on a connection of its own. Throws SqliteError.
void allow_sqlite_entries(std::string const& path);

/// Returns which table or index of a store is missing or changed, or an empty string. A store of an
/// earlier format is not examined. Call it in a transaction. Throws SqliteError.
std::string find_unfitting_part(SqliteConnection& connection);

/// StoreFile opens or creates an SQLite file, and checks that it is a usable Janus store.
/// A writer migrates a store of an earlier format. If the constructor refuses the store with
/// StoreError, it has changed nothing. One thread at a time may use it.
class StoreFile {
public:
    /// With `read`, the file stays as it is, and the process takes no number and can own no row.
    /// `restore` works like `write`; see `StoreEngine::open_for_restore`.
    enum class Mode : std::uint8_t { read, write, restore };

    StoreFile(std::string const& path, Mode mode);

    bool is_read_only() const { return !lock_; }
    /// Returns the format from which this process has migrated the store, if it has.
    std::optional<std::int64_t> migrated_from() const { return migrated_from_; }
    /// Returns the format that the store had once it was open.
    std::int64_t format() const { return format_; }
    /// The file must not be read-only.
    ProcessLock& lock_file() { return lock_.value(); }
    SqliteConnection& connection() { return connection_; }
    /// Returns the number that identifies this process in the store.
    std::int64_t own_number() const { return own_number_; }
    /// Returns the key of this process's row in `processes`, which `renew_number` does not change.
    std::int64_t process_number() const { return own_number_ & process_mask; }
    /// Switches to a new number with the same low 32 bits. Any thread may call it.
    void renew_number();
    /// Returns whether the process with this number still holds its lock.
    bool is_alive(std::int64_t number) const { return lock_.value().is_held(number); }
    /// Returns the operating system's id of a process that has used the store.
    std::int64_t process_id(std::int64_t number);
    /// Implements `StorePurging::deleted_logical_time`. Any thread may call it.
    Timestamp deleted_logical_time() const { return deleted_logical_time_; }
    /// Reads that time from the store. The file must not be read-only.
    void refresh_deleted_logical_time();

private:
    // The low bits of a number identify its process, and the others count the renewals.
    static constexpr std::int64_t process_mask = 0xFFFF'FFFF;

    void require_whole(std::string const& path, Mode mode);
    void prepare(std::string const& path, Mode mode);
    void use_write_ahead_log();
    void take_number();
    void forget_ended_processes();
    void protect_files();

    SqliteConnection connection_;
    std::int64_t format_ = store_format;
    std::optional<std::int64_t> migrated_from_;
    std::optional<ProcessLock> lock_;
    std::list<ProtectedFile> protected_files_;
    std::optional<SqliteStatement> read_deleted_logical_time_;
    std::atomic<Timestamp> deleted_logical_time_{Timestamp()};
    std::atomic<std::int64_t> own_number_{0};
};

/// Returns the mark of an unfinished restore. Call it inside a transaction. Throws SqliteError. A
/// store has the table `janus_restore` only while its restore is unfinished. A change of the mark
/// therefore changes the schema version, which running programs read in every transaction.
RestoreMark read_sqlite_mark(SqliteConnection& connection);

/// Reads and replaces that mark. It opens a connection of its own, because only the store's thread
/// may use that of the store. Throws StoreError.
class SqliteMarking final : public RestoreMarking {
public:
    SqliteMarking(std::string path, Store& store) : path_(std::move(path)), store_(store) {}

    RestoreMark read_restore_mark() override;
    RestoreMark replace_restore_mark(RestoreMark expected, RestoreMark wanted) override;
    /// Commits the writes through the store, as one group.
    bool try_insert(std::vector<StoreWrite> writes) override;

private:
    std::string const path_;
    Store& store_;
};

} // namespace janus::detail
