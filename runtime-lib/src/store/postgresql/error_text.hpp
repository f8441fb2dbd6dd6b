#pragma once
// What went wrong with a PostgreSQL server, in words for its user and without a password.

#include "store/postgresql/pipeline.hpp"

namespace janus::detail {

// The first line of the error.
std::string cause_of(PostgresError const& error);
std::string hint_for(PostgresError const& error);
// The URL without its passwords, the cause and the remedy, as one line for the log.
std::string log_line_for(std::string const& url, PostgresError const& error);

} // namespace janus::detail
