#pragma once
// StoreFile opens or creates an SQLite file, and checks that it is a usable Janus store.
// If the constructor throws StoreError, it has changed nothing. One thread at a time may use it.

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "sqlite/process_lock.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "sqlite/store_progress.hpp"

namespace janus::detail {

/// Marks a file as a store. Its bytes are "JNUS".
inline constexpr std::int64_t sqlite_application_id = 0x4A4E5553;

/// Throws StoreError unless the file is a store of the present format. It only reads.
void require_sqlite_store(SqliteConnection& connection, std::string const& path);

/// Returns which table, index or file of a store does not fit the rest, or an empty string. It
/// reads only a few rows. Call it in a transaction. Throws SqliteError.
std::string find_unfitting_part(SqliteConnection& connection);

class StoreFile {
public:
    /// With `read`, the file stays as it is, and the process takes no number and can own no row.
    /// `restore` works like `write`; see `StoreEngine::open_for_restore`.
    enum class Mode : std::uint8_t { read, write, restore };

    StoreFile(std::string const& path, Mode mode);

    bool is_read_only() const { return !lock_; }
    // The file must not be read-only.
    ProcessLock& lock_file() { return lock_.value(); }
    SqliteConnection& connection() { return connection_; }
    // Returns the number that identifies this process in the store.
    std::int64_t own_number() const { return own_number_; }
    // Switches to a new number with the same low 32 bits. Any thread may call it.
    void renew_number();
    bool is_alive(std::int64_t number) const { return lock_.value().is_held(number); }
    // Returns the operating system's id of a process that has used the store.
    std::int64_t process_id(std::int64_t number);
    // Only a file that is not read-only has a `StoreProgress`.
    StoreProgress& progress() { return progress_.value(); }
    // Any thread may call it.
    Timestamp deleted_logical_time() const
    {
        return progress_ ? progress_->deleted_logical_time() : Timestamp();
    }
    // Calls `StoreProgress::find_new_loss`.
    std::string find_new_loss(bool writes)
    {
        return progress().find_new_loss(writes ? &lock_.value() : nullptr);
    }
    // Records outside the file that the writes of this transaction are about to be acknowledged.
    void acknowledge(CommitId commit);

private:
    StoreFile(std::string const& path, Mode mode, std::vector<CommitId> const& commits);
    void require_whole(std::string const& path, Mode mode, std::span<CommitId const> commits);
    void prepare(std::string const& path, Mode mode);
    void use_write_ahead_log();
    void take_number();

    SqliteConnection connection_;
    std::optional<ProcessLock> lock_;
    std::optional<StoreProgress> progress_;
    bool has_file_ = false; // SQLite takes some names for databases in memory
    std::atomic<std::int64_t> own_number_{0};
};

} // namespace janus::detail
