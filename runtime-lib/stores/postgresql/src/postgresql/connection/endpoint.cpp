#include "postgresql/connection/endpoint.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <memory>

#include <netdb.h>

#include <janus/list.hpp>
#include <janus/string.hpp>

#include "postgresql/connection/libpq.hpp"

namespace janus::detail {

namespace {

// Returns the value that libpq would use for a parameter. Only a connection merges the URL with the
// environment and the service file, so this makes one that fails before it uses the network.
std::string effective_parameter(std::string const& url, std::string_view name)
{
    std::array<char const*, 3> const keys{"dbname", "target_session_attrs", nullptr};
    std::array<char const*, 3> const values{url.c_str(), "invalid", nullptr};
    std::unique_ptr<PGconn, void (*)(PGconn*)> const failed(
        pq().connectStartParams(keys.data(), values.data(), 1), pq().finish);
    std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> const options(
        pq().conninfo(failed.get()), pq().conninfoFree);
    for (PQconninfoOption const* one = options.get(); one && one->keyword != nullptr; ++one) {
        if (name == one->keyword && one->val != nullptr) {
            return one->val;
        }
    }
    return {};
}

std::vector<std::string> effective_list(std::string const& url, std::string_view name)
{
    std::vector<std::string> items;
    for (String const& item : String(effective_parameter(url, name)).split(",")) {
        items.push_back(item.to_std());
    }
    return items;
}

std::vector<std::string> numeric_addresses_of(std::string const& host)
{
    addrinfo wanted{};
    wanted.ai_socktype = SOCK_STREAM;
    addrinfo* first = nullptr;
    if (::getaddrinfo(host.c_str(), nullptr, &wanted, &first) != 0) {
        return {};
    }
    std::unique_ptr<addrinfo, void (*)(addrinfo*)> const found(first, &::freeaddrinfo);
    std::vector<std::string> addresses;
    for (addrinfo const* one = first; one != nullptr; one = one->ai_next) {
        std::array<char, NI_MAXHOST> text{};
        if (::getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(), nullptr, 0,
                          NI_NUMERICHOST) == 0) {
            addresses.emplace_back(text.data());
        }
    }
    return addresses;
}

// libpq would try the addresses of a name one after the other, and stop at a standby.
void append_resolved(std::vector<Endpoint>& endpoints, Endpoint const& given)
{
    bool const is_socket = given.host.empty() || given.host[0] == '/' || given.host[0] == '@';
    std::vector<std::string> addresses;
    if (!is_socket && given.address.empty()) {
        addresses = numeric_addresses_of(given.host);
    }
    if (addresses.empty()) {
        endpoints.push_back(given);
    }
    for (std::string& address : addresses) {
        endpoints.push_back({given.host, std::move(address), given.port});
    }
}

} // namespace

std::vector<Endpoint> endpoints_of(std::string const& url)
{
    std::vector<std::string> hosts = effective_list(url, "host");
    std::vector<std::string> addresses = effective_list(url, "hostaddr");
    std::vector<std::string> ports = effective_list(url, "port");
    std::size_t const count = std::max({hosts.size(), addresses.size(), std::size_t{1}});
    if (ports.size() > 1 && ports.size() != count) {
        return {Endpoint{}}; // libpq then sees the URL's own lists, and explains the mismatch
    }
    hosts.resize(count);
    addresses.resize(count);
    ports.resize(count, ports.size() == 1 ? std::string(ports[0]) : std::string());
    std::vector<Endpoint> endpoints;
    for (std::size_t i = 0; i < count; ++i) {
        // An empty port would not override the URL's list of ports.
        append_resolved(endpoints, {hosts[i], addresses[i], ports[i].empty() ? "5432" : ports[i]});
    }
    return endpoints;
}

std::vector<Endpoint> endpoints_of(Endpoint const& host)
{
    std::vector<Endpoint> endpoints;
    append_resolved(endpoints, host);
    return endpoints;
}

int connect_timeout_of(std::string const& url)
{
    return std::max(0, std::atoi(effective_parameter(url, "connect_timeout").c_str()));
}

// The URL overrides the parameters before `dbname`, and those after `dbname` override the URL.
// `target_session_attrs` is switched off, because it trusts the role that is announced at login.
pg_conn* start_connecting(std::string const& url, Endpoint const& endpoint)
{
    std::array<char const*, 7> const keys{
        "fallback_application_name", "dbname", "host", "hostaddr", "port",
        "target_session_attrs",      nullptr};
    std::array<char const*, 7> const values{"janus",
                                            url.c_str(),
                                            endpoint.host.c_str(),
                                            endpoint.address.c_str(),
                                            endpoint.port.c_str(),
                                            "any",
                                            nullptr};
    return pq().connectStartParams(keys.data(), values.data(), 1);
}

} // namespace janus::detail
