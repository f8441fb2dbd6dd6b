#pragma once
// SQLite has no type for times, and compares their texts, of which programs write many forms. A
// `Timestamp` parameter therefore gets a collation that compares any two such texts as times.

#include <janus/sql.hpp>

struct sqlite3;

namespace janus::detail {

/// Registers the collation. Call it once for each connection.
void add_time_collation(sqlite3* connection);

/// Returns the text of the statement, with the collation at each parameter that holds a time. An
/// argument of a date function is left alone, because the program then chooses the form itself.
/// A condition on a column also gets bounds that an index can serve. Throws `SqlError::Rejected` if
/// a time becomes the result of a subquery, where it would lose the collation.
String with_time_collation(SqlStatement const& statement);

/// Throws `SqlError::Rejected` if a result of `with_time_collation` compares a time with a column
/// of numbers. SQLite would take every number for less than every time.
void refuse_numeric_times(sqlite3* connection, std::string const& code);

} // namespace janus::detail
