#pragma once
// The text forms of values that both engines share. values.cpp also reads the values and rows that
// a database has returned.

#include <optional>
#include <string>

#include <janus/detail/sql/sql_value.hpp>

namespace janus::detail {

/// Formats a time in UTC like `2026-12-25 10:30:00.250`, as the views of an SQLite store do.
/// SQLite compares times as text, so the text has the fewest of 0, 3 or 6 decimals that are exact.
/// It can then equal a result of `CURRENT_TIMESTAMP`, or one of `strftime` with `%f`.
/// A year before 1 is counted backwards, as in `0001-12-31 10:30:00` for the year 0.
std::string sql_time_text(Timestamp time);

/// Reads a time in any of the forms that databases write.
std::optional<Timestamp> read_sql_time(std::string_view text);

/// Returns whether the value is a `Timestamp`, or a list with one.
bool holds_sql_time(SqlValue const& value);

/// Replaces each text parameter in a message of the database with its name, such as `$1`. A
/// function or a trigger may quote a parameter, which may be a password.
String without_sql_parameters(String message, List<SqlValue> const& parameters);

} // namespace janus::detail
