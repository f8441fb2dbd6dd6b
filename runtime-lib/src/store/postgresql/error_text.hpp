#pragma once
// Explains a PostgreSQL error to the person who runs the program, without revealing a password.

#include "store/postgresql/pipeline.hpp"

namespace janus::detail {

// Returns the first line of the error.
std::string cause_of(PostgresError const& error);
std::string hint_for(PostgresError const& error);
// Returns one line for the log with the URL, the cause and a hint. Passwords are removed.
std::string log_line_for(std::string const& url, PostgresError const& error);

} // namespace janus::detail
