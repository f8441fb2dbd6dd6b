#include "store/postgresql/error_text.hpp"

#include <fmt/format.h>

#include "store/postgresql/connection_url.hpp"

namespace janus::detail {

std::string hint_for(PostgresError const& error)
{
    if (error.state.empty()) {
        return "Check that the server runs, and the host, user, password and database of --store.";
    }
    if (error.state == "42501") {
        return "Let the user create tables in its schema, and read and write those named janus_*.";
    }
    if (error.state == "F0000") {
        return "Set it to on, for the server or for this user.";
    }
    if (error.state == "26000" || error.state == "42P05") {
        return "A pooler seems to run in transaction mode; use its session mode, or connect "
               "directly.";
    }
    return error.state == "53100" ? "Free some space on the server." : "See the server's log.";
}

std::string cause_of(PostgresError const& error)
{
    std::string const text = error.what();
    return text.substr(0, text.find('\n'));
}

std::string log_line_for(std::string const& url, PostgresError const& error)
{
    return fmt::format("store '{}': {}. {}", url_without_passwords(url), cause_of(error),
                       hint_for(error));
}

} // namespace janus::detail
