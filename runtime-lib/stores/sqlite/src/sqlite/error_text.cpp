#include "sqlite/error_text.hpp"

#include <cerrno>
#include <cstring>

#include <fmt/format.h>
#include <sqlite3.h>

namespace janus::detail {

namespace {

Explanation explain_system_error(SqliteError const& error)
{
    switch (error.system_error()) {
    case 0:
        break;
    case EFBIG:
        return {"its file has reached the limit on file sizes",
                "Raise the limit (`ulimit -f`, `LimitFSIZE=` of systemd)."};
    default:
        return {fmt::format("{}: {}", error.what(), std::strerror(error.system_error())),
                "Check the disk, or choose another file with --store PATH."};
    }
    return {error.what(), "Choose another file with --store PATH, or --store memory."};
}

} // namespace

Explanation explain(SqliteError const& error)
{
    switch (error.code()) {
    case SQLITE_NOTADB:
        return {"the file is not an SQLite database",
                "It was not changed. Choose another file with --store PATH, or --store memory."};
    case SQLITE_CORRUPT:
        return {"the file is damaged", damage_hint};
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
        return {"it is locked by another program",
                "Stop that program, or resume it if it is suspended, or choose another file with "
                "--store PATH."};
    case SQLITE_READONLY:
    case SQLITE_PERM:
    case SQLITE_AUTH:
    case SQLITE_CANTOPEN:
        return {"it cannot be opened for writing",
                "Check the permissions of the file and of its folder, or choose another file with "
                "--store PATH."};
    case SQLITE_TOOBIG:
        return {fmt::format("it cannot hold the state: {}", error.what()), "Split the grain."};
    case SQLITE_FULL:
        return {"the disk is full", "Free some space, or choose another disk with --store."};
    default:
        return explain_system_error(error);
    }
}

std::string log_line_for(std::string const& path, SqliteError const& error)
{
    Explanation const explained = explain(error);
    return fmt::format("store '{}': {}. {}", path, explained.why, explained.hint);
}

} // namespace janus::detail
