#pragma once
// FileWatch notices that the file of an SQLite store was deleted, replaced or overwritten behind
// SQLite's back. See docs/internals/restores.md. Only the connection's thread may use it.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sqlite/sqlite_connection.hpp"

struct sqlite3_file;

namespace janus::detail {

class FileWatch {
public:
    /// The connection must be in WAL mode, outside a transaction, and outlive this object.
    FileWatch(SqliteConnection& connection, std::string const& path);

    /// Returns what has happened to the file, or an empty string. After any other result the
    /// connection must not be used again. It normally costs six system calls.
    std::string find_change();
    /// Returns whether a checkpoint may have run since `find_change`. It makes no system call.
    bool has_new_checkpoint() const
    {
        return !checkpoints_ || finished_checkpoints() != checkpoints_;
    }

    /// Writes a new random stamp if a checkpoint has run since the last one, so that a file with
    /// the writes of this transaction differs from all earlier copies in a known place. Call it in
    /// each transaction that commits states. Throws SqliteError.
    void stamp_after_checkpoint();
    /// Call it after a rollback, which may have undone the stamp.
    void forget_stamp() { stamped_at_.reset(); }
    /// Finds the page of the stamp. Call it whenever the schema version is new. Throws SqliteError.
    void locate_stamp();

private:
    struct Status {
        std::pair<std::uint64_t, std::uint64_t> identity; // the device and the inode; 0 if absent
        std::int64_t size = 0;
        std::int64_t modified_ns = 0;

        friend bool operator==(Status const&, Status const&) = default;
    };
    struct Companion {
        std::string path;
        char const* name;
        std::optional<Status> status = {}; // as of the constructor
    };
    // The two salts of the log, and the number of its frames that checkpoints have copied.
    using Checkpoints = std::array<std::uint32_t, 3>;

    static std::optional<Status> status_of(std::string const& path);
    std::optional<Checkpoints> finished_checkpoints() const;
    std::optional<std::string> read_head() const;
    std::string find_overwrite();
    std::string set_log_aside(std::string const& reason);

    SqliteConnection& connection_;
    std::string const path_;
    std::string const resolved_path_; // without symbolic links; the log is next to this path
    std::string const log_path_;
    SqliteStatement stamp_;
    std::int64_t stamp_offset_ = 0;
    std::optional<Checkpoints> stamped_at_;
    bool is_stamp_damaged_ = false;
    sqlite3_file* file_ = nullptr;
    Status log_;
    std::vector<Companion> companions_; // the other files of the store, the log's index first
    Status status_;
    std::string head_;                       // the first pages and the stamp, as of `status_`
    std::optional<Checkpoints> checkpoints_; // as of `status_`; empty if one was running
};

} // namespace janus::detail
