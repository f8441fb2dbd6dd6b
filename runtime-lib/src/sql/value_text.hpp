#pragma once
// The text forms of values that both engines share.

#include <string>

#include <janus/detail/sql/sql_value.hpp>

namespace janus::detail {

/// The length of a time such as `2026-12-25 10:30:00`.
inline constexpr std::size_t whole_second_time_bytes = 19;

/// Formats a time in UTC like `2026-12-25 10:30:00.250`, as the views of an SQLite store do.
/// It has six decimals only if it needs them, so that it can equal a result of SQLite's `strftime`.
std::string sql_time_text(Timestamp time);

/// Replaces each text parameter in a message of the database with its name, such as `$1`. A
/// function or a trigger may quote a parameter, which may be a password.
String without_sql_parameters(String message, List<SqlValue> const& parameters);

} // namespace janus::detail
