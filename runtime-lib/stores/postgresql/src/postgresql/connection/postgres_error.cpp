// Classifies errors by their SQLSTATE (appendix A of PostgreSQL's manual), and chooses their hints.
#include "postgresql/connection/postgres_error.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <string_view>

#include <fmt/format.h>

#include "postgresql/connection/pipeline.hpp"

namespace janus::detail {

namespace {

// A permanent error ends a grain's activation, whereas a transient one only delays the grain. Every
// code that is not listed here therefore counts as transient.
PostgresError::Kind kind_of_sqlstate(std::string_view sqlstate)
{
    auto const is_among = [sqlstate](std::initializer_list<std::string_view> prefixes) {
        return std::ranges::any_of(
            prefixes, [sqlstate](std::string_view one) { return sqlstate.starts_with(one); });
    };
    // A lock timeout, a serialization failure or a deadlock.
    if (is_among({"55P03", "40001", "40P01"})) {
        return PostgresError::Kind::locked;
    }
    // Invalid data, a violated constraint, an exceeded limit, a trigger's veto or a damaged page.
    if (is_among({"22", "23", "54", "P0", "XX"})) {
        return PostgresError::Kind::bad_row;
    }
    // A lack of resources, an input or output error, or a statement that was cancelled.
    if (is_among({"53", "58", "57014"})) {
        return PostgresError::Kind::exhausted;
    }
    // A proxy has lost the server, or does not know whether the statement completed.
    if (is_among({"08", "40003"})) {
        return PostgresError::Kind::disconnected;
    }
    return sqlstate == "25006" ? PostgresError::Kind::read_only : PostgresError::Kind::refused;
}

} // namespace

PostgresError::PostgresError(std::string const& text, std::string sqlstate, std::string constraint)
    : std::runtime_error(text), sqlstate_(std::move(sqlstate)), kind_(kind_of_sqlstate(sqlstate_)),
      constraint_(std::move(constraint))
{}

PostgresError PostgresError::as(Kind kind, std::string const& prefix) const
{
    return {prefix + what(), kind, hint()};
}

// libpq reports no code for a failed login, so this recognises only the server's English messages.
bool PostgresError::is_connection_limit() const
{
    std::string_view const text = what();
    return sqlstate_ == too_many_connections ||
           std::ranges::any_of(
               std::array{"too many connections", "too many clients", "remaining connection slots"},
               [text](char const* phrase) { return text.find(phrase) != std::string_view::npos; });
}

std::string PostgresError::cause() const
{
    constexpr std::size_t max_length = 1'000; // enough for the errors of several hosts
    std::string const text = what();
    std::size_t const length = std::min(text.find('\n'), text.size());
    return length <= max_length ? text.substr(0, length) : text.substr(0, max_length) + "...";
}

std::string PostgresError::hint() const
{
    if (!hint_.empty()) {
        return hint_;
    }
    if (is_connection_limit()) {
        return "Raise max_connections or the CONNECTION LIMIT, so that each node can have three.";
    }
    if (kind_ == Kind::disconnected || kind_ == Kind::timed_out) {
        return "Check that the server runs, and the host, user, password and database of --store.";
    }
    if (kind_ == Kind::locked) {
        return "End the transaction that holds the lock.";
    }
    if (sqlstate_ == "42501") { // insufficient_privilege
        return "Let the user create tables in its schema, and read and write those named janus_*.";
    }
    if (sqlstate_ == "42P01") { // undefined_table
        return "If the table was dropped, restore all tables of the store from one backup.";
    }
    // The name of a prepared statement is unknown, or is taken.
    if (sqlstate_ == "26000" || sqlstate_ == "42P05") {
        return "A pooler seems to run in transaction mode; use its session mode, or connect "
               "directly.";
    }
    return sqlstate_ == "53100" ? "Free some space on the server." : "See the server's log.";
}

std::string log_line_for(std::string const& url, PostgresError const& error)
{
    return fmt::format("store '{}': {}. {}", url_without_passwords(url), error.cause(),
                       error.hint());
}

} // namespace janus::detail
