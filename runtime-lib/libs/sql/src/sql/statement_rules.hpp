#pragma once
// The statements that a program must not run on a connection which it shares with others.

#include <string_view>

#include <janus/string.hpp>

namespace janus::detail {

/// Throws `SqlError::Rejected` if the statement is empty, controls a transaction or changes the
/// session. With `is_read_only`, it also throws unless the statement begins like a query.
void check_sql_statement(std::string_view text, bool is_read_only);

/// Returns whether the statement begins like one that selects, inserts, updates or deletes rows.
bool is_sql_data_statement(std::string_view text);

/// Returns the first word of the statement in upper case, or an empty string.
String first_sql_keyword(std::string_view text);

/// Returns the text from its first token on, without spaces, semicolons and comments before it.
std::string_view skip_sql_spaces(std::string_view text);

} // namespace janus::detail
