#pragma once
// An Endpoint is one address at which a PostgreSQL server or a pooler may listen.

#include <string>
#include <vector>

struct pg_conn;

namespace janus::detail {

/// Holds libpq's parameters `host`, `hostaddr` and `port`. An empty one has libpq's default.
struct Endpoint {
    std::string host;
    std::string address;
    std::string port;

    friend bool operator==(Endpoint const&, Endpoint const&) = default;
};

/// Returns every address of every host that `url`, the environment or a service file names, in
/// their order. It blocks while it resolves names. A name that is unknown has no `address`.
std::vector<Endpoint> endpoints_of(std::string const& url);

/// Returns every address of one host in the same way.
std::vector<Endpoint> endpoints_of(Endpoint const& host);

/// Returns the number of seconds that the parameter `connect_timeout` gives, or 0 if it is not set.
int connect_timeout_of(std::string const& url);

/// Begins to connect to `endpoint`, with the other parameters of `url`. The caller owns the result.
pg_conn* start_connecting(std::string const& url, Endpoint const& endpoint);

} // namespace janus::detail
