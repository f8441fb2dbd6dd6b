#include "postgresql/connection/server_access.hpp"

namespace janus::detail {

std::optional<Pipeline::Rows> run_if_offered(Pipeline& server, char const* sql)
try {
    server.queue(sql);
    return server.run().back();
} catch (PostgresError const& error) {
    // A missing privilege or object, an unsupported feature or configuration, or an error that the
    // provider's replacement of a function has raised.
    for (char const* const prefix : {"42", "0A", "55000", "P0", "XX000"}) {
        if (error.sqlstate().starts_with(prefix)) {
            return std::nullopt;
        }
    }
    throw;
}

ServerAccess ServerAccess::probe(Pipeline& server, bool has_seen_timeline)
{
    auto const offers = [&](char const* sql) { return run_if_offered(server, sql).has_value(); };
    ServerAccess access{.sees_timeline = has_seen_timeline};
    std::string const standbys = "SELECT EXISTS (SELECT FROM pg_stat_replication), ";
    access.sees_standbys = offers((standbys + has_standby_sql).c_str());
    access.sees_locks =
        offers("SELECT EXISTS (SELECT FROM pg_locks), EXISTS (SELECT FROM pg_stat_activity)");
    // The server checks the privilege although the function is called for no row.
    access.can_end_sessions =
        access.sees_locks &&
        offers("SELECT pg_terminate_backend(pid) FROM generate_series(1, 0) AS pid");
    return access;
}

std::vector<std::string> ServerAccess::warnings() const
{
    std::vector<std::string> lines;
    if (!sees_timeline) {
        lines.emplace_back(
            "without pg_current_wal_lsn and pg_walfile_name, Janus cannot check whether a failover "
            "has happened, so grains may keep states that it has lost. Allow these functions, or "
            "make sure that the server replicates synchronously");
    }
    if (!sees_standbys) {
        lines.emplace_back(
            "without pg_stat_replication and pg_replication_slots, Janus cannot check whether a "
            "failover to an asynchronous standby could lose acknowledged writes. Allow these "
            "views, or make sure that the server replicates synchronously");
    }
    if (!sees_locks) {
        lines.emplace_back(
            "without pg_locks and pg_stat_activity, Janus cannot check which session holds a lock, "
            "so a frozen process can block grains until you end its session. Allow these views");
    } else if (!can_end_sessions) {
        lines.emplace_back(
            "without pg_terminate_backend, Janus cannot end the session of a frozen process, which "
            "can block grains until you end it. Allow this function");
    }
    return lines;
}

} // namespace janus::detail
