#pragma once
// What went wrong with a PostgreSQL server, in words for its user and without a password.

#include "store/postgresql/pipeline.hpp"

namespace janus::detail {

std::string shown_url(std::string url);
// One line.
std::string cause_of(PostgresError const& error, std::string const& url);
std::string remedy_for(PostgresError const& error);
// All three, for the log.
std::string line_about(std::string const& url, PostgresError const& error);

} // namespace janus::detail
