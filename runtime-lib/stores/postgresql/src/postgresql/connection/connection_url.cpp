// These URLs are not those of RFC 3986: they may list several hosts, and `#` is an ordinary
// character. The text is therefore split where libpq splits it.

#include "postgresql/connection/connection_url.hpp"

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include <janus/list.hpp>
#include <janus/string.hpp>

#include "postgresql/connection/libpq.hpp"

namespace janus::detail {

namespace {

[[noreturn]] void refuse_url(std::string_view reason)
{
    throw StoreError(fmt::format(
        "cannot use the store's URL, which is not shown because it may contain a password: {}\n"
        "Write postgresql://USER:PASSWORD@HOST:PORT/DATABASE. In a name or a password, write @ as "
        "%40, / as %2F, ? as %3F, & as %26, = as %3D and % as %25.",
        reason));
}

// `hosts` is a list such as `db1:5432,[::1]:5433,db3`.
bool has_numeric_ports(std::string_view hosts)
{
    return std::ranges::all_of(String(hosts).split(","), [](std::string_view host) {
        std::size_t const colon = host.find(':', host.starts_with('[') ? host.find(']') : 0);
        return colon == host.npos || host.find_first_not_of("0123456789", colon + 1) == host.npos;
    });
}

// libpq marks the options that a connection dialog must hide.
bool is_secret(std::string_view name, PQconninfoOption const* options)
{
    for (PQconninfoOption const* option = options; option->keyword != nullptr; ++option) {
        if (name == option->keyword) {
            return option->dispchar[0] != '\0';
        }
    }
    return name.find('%') != name.npos; // an encoded name could be that of a secret
}

// Returns the parameters that are not secret, after a `?` if there are any.
std::string public_parameters(std::string_view query, PQconninfoOption const* options)
{
    std::string kept;
    for (std::string_view const parameter : String(query).split("&")) {
        // libpq would take a second URL or connection string for a plain name, and quote it.
        String const lower = String(parameter).to_ascii_lowercase();
        if (lower.starts_with("dbname=") &&
            (lower.contains(":") || lower.contains("%3a") || lower.contains("%3d"))) {
            refuse_url("dbname must be the name of a database, not another URL");
        }
        if (!parameter.empty() && !is_secret(parameter.substr(0, parameter.find('=')), options)) {
            kept.append(kept.empty() ? "?" : "&").append(parameter);
        }
    }
    return kept;
}

} // namespace

std::string url_without_passwords(std::string const& url)
{
    // libpq is not asked for its reason, which would quote the text that it stumbled over.
    std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> const options(
        pq().conninfoParse(url.c_str(), nullptr), pq().conninfoFree);
    if (options == nullptr || url.find('\0') != url.npos) {
        refuse_url("it has a malformed escape or address, or a malformed or unknown parameter");
    }

    std::string_view rest = url;
    std::string shown(rest.substr(0, rest.find("://") + 3));
    rest.remove_prefix(shown.size());
    if (std::size_t const at = rest.find('@'); at < rest.find('/')) {
        std::string_view const credentials = rest.substr(0, at);
        std::string_view const user = credentials.substr(0, credentials.find(':'));
        // In `db?password=a@b`, libpq would take `b` for the host.
        if (credentials.find('=', credentials.find('?')) != credentials.npos ||
            user.find('=') != user.npos) {
            refuse_url("it is unclear whether an @ ends the password or belongs to a parameter");
        }
        if (String(user).to_ascii_lowercase().contains("%3a")) {
            refuse_url("the user name contains an encoded colon");
        }
        shown.append(user).append("@");
        rest.remove_prefix(at + 1);
    }

    std::string_view const hosts_and_database = rest.substr(0, rest.find('?'));
    if (hosts_and_database.find_first_of("@=") != rest.npos) {
        refuse_url("the host or the database contains @ or =");
    }
    if (!has_numeric_ports(hosts_and_database.substr(0, rest.find('/')))) {
        refuse_url("a port is not a number");
    }
    rest.remove_prefix(std::min(hosts_and_database.size() + 1, rest.size()));
    return shown.append(hosts_and_database) + public_parameters(rest, options.get());
}

} // namespace janus::detail
