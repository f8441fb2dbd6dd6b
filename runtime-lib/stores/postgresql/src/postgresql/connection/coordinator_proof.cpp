#include "postgresql/connection/coordinator_proof.hpp"

#include <fmt/format.h>

#include "postgresql/connection/primary_finder.hpp"

namespace janus::detail {

namespace {

// No two servers start in the same microsecond, and a copy cannot inherit this value.
constexpr char const* server_start_sql = "SELECT pg_postmaster_start_time()";
constexpr Duration proof_timeout = seconds(3);

PostgresError not_the_coordinator(std::string const& reason)
{
    return {fmt::format("it may be a copy of the coordinator, because {}", reason),
            PostgresError::Kind::refused,
            "A copy would change the live workers, so restore a dump for a drill. If this server "
            "is the coordinator, as after a failover, run SELECT citus_set_coordinator_host(HOST, "
            "PORT) on it, with an address at which every node can log in."};
}

std::string start_of_server_at(Endpoint const& address, std::string const& url)
try {
    PrimaryFinder finder(url);
    finder.pin_to(address);
    Primary const found = finder.find({proof_timeout});
    found.connection->queue(server_start_sql);
    return std::string(found.connection->run().back().bytes(0));
} catch (PostgresError const& error) {
    throw not_the_coordinator(
        fmt::format("the coordinator's address in pg_dist_node, {}:{}, cannot be used: {}",
                    address.host, address.port, error.cause()));
}

} // namespace

void CoordinatorProof::require(Pipeline& server, std::string const& url)
{
    server.queue(server_start_sql);
    server.queue(coordinator_address_sql);
    std::vector<Pipeline::Rows> const found = server.run();
    std::string const start(found[0].bytes(0));
    if (LockGuard const guard(lock_); start == proven_start_) {
        return;
    }
    if (found[1].count() == 0) {
        throw not_the_coordinator("pg_dist_node has no address for the coordinator");
    }
    Endpoint const address{std::string(found[1].bytes(0)), "", std::string(found[1].bytes(1))};
    if (start_of_server_at(address, url) != start) {
        throw not_the_coordinator(
            fmt::format("another server runs at the coordinator's address in pg_dist_node, {}:{}",
                        address.host, address.port));
    }
    LockGuard const guard(lock_);
    proven_start_ = start;
}

} // namespace janus::detail
