#pragma once
// SQLite has no type for times. It compares their texts, of which programs write many forms, and
// takes every number for less than every text. A statement with a `Timestamp` parameter is
// therefore rewritten, so that it compares times or fails.

#include <janus/sql.hpp>

struct sqlite3;

namespace janus::detail {

/// Registers the function and the collation that the rewritten statements use. Call it once for
/// each connection.
void add_time_comparison(sqlite3* connection);

/// Returns the text of the statement, in which all that is compared with a time must be a time too.
/// SQLite must have accepted the original text. The result depends only on that text, on the
/// schema, and on `time_parameters_of`. Throws `SqlError::Rejected` unless each time is compared,
/// stored in a column that is not numeric, returned, or converted by a date function.
std::string with_time_comparisons(sqlite3* connection, SqlStatement const& statement);

/// Returns a string that says which parameters are times or lists of times. It is empty if none is.
std::string time_parameters_of(SqlStatement const& statement);

} // namespace janus::detail
