#pragma once
// Converts parameters, columns and errors between Janus and SQLite.

#include <string_view>
#include <vector>

#include <janus/sql.hpp>

namespace janus::detail {

// Describes a violated constraint of SQLite as PostgreSQL would, so that a program and its tests
// can tell constraints apart in one way.

// Splits the text of an SQLite statement into tokens, for which SQLite has no interface.

/// A word, a parameter, a quoted name or literal, or any other single character.
struct SqliteToken {
    /// Returns whether the token is this keyword or character, in any case.
    bool is(std::string_view word) const;

    std::string_view text; ///< A part of the statement.
};

/// Leaves out spaces and comments.
std::vector<SqliteToken> sqlite_tokens(std::string_view code);

} // namespace janus::detail

struct sqlite3;

namespace janus::detail {

/// Converts the connection's last error, which must be SQLITE_CONSTRAINT. It reads the schema.
SqlError sqlite_violation(sqlite3* connection);

} // namespace janus::detail

// Converts parameters and columns between Janus and SQLite.

struct sqlite3_stmt;

namespace janus::detail {

/// Binds a copy of the Nth value to `$N`. A list becomes a JSON array. Throws SqlError.
void bind_sqlite_parameters(sqlite3_stmt* statement, List<SqlValue> const& values);

/// Returns a column of the statement's current row.
SqlValue sqlite_column(sqlite3_stmt* statement, int column);

} // namespace janus::detail
