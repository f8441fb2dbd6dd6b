#pragma once
// Reads the header of the shared index of SQLite's write-ahead log, which is the file FILE-shm.
// See https://sqlite.org/walformat.html.

#include <array>
#include <cstdint>
#include <optional>

#include "sqlite/sqlite_connection.hpp"

namespace janus::detail {

struct LogIndex {
    std::array<std::uint32_t, 2> salts;         ///< They change whenever the log starts again.
    std::array<std::uint32_t, 2> last_checksum; ///< The checksum in the last committed frame.
    std::uint32_t page_bytes;
    std::uint32_t frames;           ///< How many frames are committed.
    std::uint32_t copied_frames;    ///< How many of them checkpoints have copied into the file.
    std::uint32_t attempted_frames; ///< Differs from `copied_frames` while a checkpoint runs.

    /// Returns nothing while a commit changes the header. Like SQLite, it takes no lock, and it
    /// makes no system call. The connection must have read from a file that is in WAL mode.
    static std::optional<LogIndex> of(SqliteConnection& connection);

    friend bool operator==(LogIndex const&, LogIndex const&) = default;
};

/// Returns true if the log does not end with the commit that its index names, because the log was
/// cut off or overwritten. It costs one system call.
bool lacks_last_commit(SqliteConnection& connection);

} // namespace janus::detail
