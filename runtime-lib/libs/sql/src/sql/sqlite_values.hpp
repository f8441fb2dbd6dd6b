#pragma once
// Converts parameters, columns and errors between Janus and SQLite.

#include <janus/sql.hpp>

struct sqlite3;
struct sqlite3_stmt;

namespace janus::detail {

/// Binds a copy of the Nth value to `$N`. A list becomes a JSON array, and a time gets the form
/// of `SqlOptions::times`. Throws SqlError.
void bind_sqlite_parameters(sqlite3_stmt* statement, List<SqlValue> const& values,
                            std::string_view times);

/// Throws SqlError if a `Timestamp` meets a column that has times in another form. Returns false if
/// such a column has no value yet, so that the check must be repeated.
bool require_one_form_of_times(sqlite3_stmt* statement, List<SqlValue> const& values,
                               std::string_view times);

/// Returns a column of the statement's current row.
SqlValue sqlite_column(sqlite3_stmt* statement, int column);

/// Converts the connection's last error, which must be SQLITE_CONSTRAINT. It reads the schema to
/// describe the violated constraint as PostgreSQL would, so that a program and its tests can tell
/// constraints apart in one way.
SqlError sqlite_violation(sqlite3* connection);

} // namespace janus::detail
