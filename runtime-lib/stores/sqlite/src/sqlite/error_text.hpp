#pragma once
// Explains an SQLite error to the person who runs the program, with its cause and a hint.

#include <string>

#include "sqlite/sqlite_connection.hpp"

namespace janus::detail {

inline constexpr char const* damage_hint =
    "Restore it from a backup. `janusc state verify` names the damaged grains, and `janusc state "
    "dump` rescues the others.";

struct Explanation {
    std::string why;
    std::string hint;
};

Explanation explain(SqliteError const& error);

// Returns the path and the explanation as one line for the log.
std::string log_line_for(std::string const& path, SqliteError const& error);

} // namespace janus::detail
