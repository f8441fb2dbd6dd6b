#include "store/postgresql/server_fault.hpp"

namespace janus::detail {

std::string shown_url(std::string url)
{
    std::size_t const user = url.find("//") + 2;
    url = url.substr(0, url.find("password="));
    if (std::size_t const at = url.rfind('@'), colon = url.find(':', user);
        at != url.npos && colon < at) {
        url.erase(colon, at - colon);
    }
    return url.substr(0, url.find('?'));
}

std::string remedy_for(PostgresError const& error)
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
        return "A pooler seems to swap connections: use its session mode, or the server itself.";
    }
    return error.state == "53100" ? "Free some space on the server." : "See the server's log.";
}

// libpq quotes a URL that it cannot read.
std::string cause_of(PostgresError const& error, std::string const& url)
{
    std::string text = error.what();
    if (std::size_t const at = text.find(url); at != text.npos) {
        text.replace(at, url.size(), shown_url(url));
    }
    return text.substr(0, text.find('\n'));
}

std::string line_about(std::string const& url, PostgresError const& error)
{
    return "store '" + shown_url(url) + "': " + cause_of(error, url) + ". " + remedy_for(error);
}

} // namespace janus::detail
