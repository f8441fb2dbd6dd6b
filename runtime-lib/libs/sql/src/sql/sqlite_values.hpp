#pragma once
// Converts parameters and columns between Janus and SQLite.

#include <janus/sql.hpp>

struct sqlite3_stmt;

namespace janus::detail {

/// Binds a copy of the Nth value to `$N`. A list becomes a JSON array. Throws SqlError.
void bind_sqlite_parameters(sqlite3_stmt* statement, List<SqlValue> const& values);

/// Returns a column of the statement's current row.
SqlValue sqlite_column(sqlite3_stmt* statement, int column);

} // namespace janus::detail
