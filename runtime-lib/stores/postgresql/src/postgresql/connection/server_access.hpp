#pragma once
// A rented server may hide its internals: it revokes a privilege, lacks a function, or lets the
// function fail. The store works without each of them, and tells the operator what that costs.

#include <optional>
#include <string>
#include <vector>

#include "postgresql/connection/pipeline.hpp"

namespace janus::detail {

/// Runs one statement, and returns nothing if the server does not offer what the statement uses.
/// Throws PostgresError for any other error. No statement may be queued.
std::optional<Pipeline::Rows> run_if_offered(Pipeline& server, char const* sql);

/// An SQL condition that holds if the server has a standby, even one that is not connected. A role
/// without special rights sees the rows of these views, but not `sync_state`. The senders of
/// logical replication and of backups are left out, because their receivers cannot be promoted. A
/// logical sender is connected to a database, but has no slot while Citus copies a shard. The view
/// `pg_stat_replication` would copy the status of all sessions, even if there is no sender.
inline constexpr char const* has_standby_sql = R"(
    EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary)
    OR EXISTS (SELECT FROM pg_stat_get_wal_senders() s, pg_stat_get_activity(s.pid) activity
               WHERE activity.application_name NOT IN ('pg_basebackup', 'pg_receivewal')
                   AND activity.datid IS NULL))";

/// An SQL condition that holds if the server is set up to wait for a standby.
inline constexpr char const* is_synchronous_sql =
    "current_setting('synchronous_standby_names') <> ''";

/// Lists the internals that a session can use.
struct ServerAccess {
    bool sees_timeline = false;
    bool sees_standbys = false;
    bool sees_locks = false;
    bool can_end_sessions = false; ///< Implies `sees_locks`.

    /// Tries the internals other than the timeline. Throws PostgresError.
    static ServerAccess probe(Pipeline& server, bool has_seen_timeline);
    /// Returns a line for each missing internal, which names the guarantee that depends on it.
    std::vector<std::string> warnings() const;
};

} // namespace janus::detail
