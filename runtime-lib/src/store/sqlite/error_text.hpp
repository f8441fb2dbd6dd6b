#pragma once
// Explains an error of SQLite to whoever runs the program: the cause and the remedy.

#include <string>

#include "store/sqlite/sqlite_connection.hpp"

namespace janus::detail {

struct Explanation {
    std::string why;
    std::string hint;
};

Explanation explain(SqliteError const& error);

// The same for the log, with the path.
std::string log_line_for(std::string const& path, SqliteError const& error);

} // namespace janus::detail
