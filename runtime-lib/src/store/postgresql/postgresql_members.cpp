#include "store/postgresql/postgresql_members.hpp"

#include <optional>

#include <janus/store.hpp>

#include "store/postgresql/error_text.hpp"
#include "store/postgresql/schema.hpp"
#include "store/threaded_member_table.hpp"

namespace janus::detail {

namespace {

Replication replication_in(Pipeline::Rows const& found)
{
    if (found.number(0) != 0) {
        return Replication::synchronous;
    }
    return found.number(1) != 0 ? Replication::asynchronous : Replication::none;
}

class PostgresqlMembers {
public:
    explicit PostgresqlMembers(std::string const& url) : url_(url), server_(url)
    {
        queue_session_takeover(*server_, number_);
        server_->queue("SELECT to_regclass('janus_members')");
        if (server_->run().back().is_null(0)) {
            server_->queue("SELECT pg_advisory_xact_lock(hashtext('janus'), 0)");
            server_->queue(R"(
                CREATE TABLE IF NOT EXISTS janus_heartbeats (
                    node bigint PRIMARY KEY, counter bigint, at timestamptz, report bytea))");
            server_->queue(R"(
                CREATE TABLE IF NOT EXISTS janus_members
                AS SELECT 0::bigint AS version, ''::bytea AS document)");
        }
        server_->queue("UPDATE janus_members SET version = 0 WHERE false"); // checks permission
        server_->run();
    }

    TableResult run(TableRequest const& request)
    try {
        if (!server_) {
            queue_session_takeover(server_.emplace(url_), number_);
            server_->run();
            timeline_ = timeline_of(*server_);
        }
        queue(*server_, request.on_timeline(timeline_));
        std::vector<Pipeline::Rows> const rows = server_->run();
        TableResult result{.was_replaced = rows[1].count() == 1,
                           .version = rows[3].number(0),
                           .document = std::string(rows[3].bytes(1)),
                           .timeline = timeline_,
                           .replication = replication_in(rows[5])};
        if (result.replication == Replication::asynchronous) {
            result.warning =
                "the PostgreSQL server has standbys, but no synchronous one: a failover would "
                "lose the last writes of a node that dies with it. Set synchronous_standby_names";
        }
        Pipeline::Rows const& all = rows[4];
        for (int i = 0; i < all.count(); ++i) {
            result.heartbeats.push_back({all.number(0, i), all.number(1, i),
                                         static_cast<std::int64_t>(all.number(2, i)), false,
                                         std::string(all.bytes(3, i))});
        }
        return result;
    } catch (PostgresError const& error) {
        server_.reset();
        return {log_line_for(url_, error)};
    }

private:
    static void queue(Pipeline& server, TableRequest const& request)
    {
        server.queue(R"(
            INSERT INTO janus_heartbeats AS h SELECT $1::bigint, 1, now(), $2 WHERE $1::bigint <> 0
            ON CONFLICT (node) DO UPDATE SET counter = h.counter + 1, at = now(), report = $2)",
                     {request.heartbeat_node, request.report});
        // The row lock orders this update with a late heartbeat. Either the heartbeat comes first
        // and prevents the update, or its node reads that it has been declared dead.
        server.queue(R"(
            UPDATE janus_members SET version = version + 1, document = $1
            WHERE version = $2 AND length($1::bytea) > 0 AND $4::bigint = coalesce(
                (SELECT counter FROM janus_heartbeats WHERE node = $3 FOR UPDATE), $4)
            RETURNING 1)",
                     {request.document, request.version, request.silent, request.silent_counter});
        Pipeline::Array forgotten;
        for (std::uint64_t const node : request.forgotten) {
            forgotten.add(node);
        }
        server.queue(R"(
            DELETE FROM janus_heartbeats WHERE node IN (
                SELECT node FROM janus_heartbeats WHERE node = ANY ($1) FOR UPDATE SKIP LOCKED))",
                     {forgotten});
        server.queue("SELECT version, document FROM janus_members");
        server.queue(R"(
            SELECT node, counter, (extract(epoch FROM now() - at) * 1000)::bigint, report
            FROM janus_heartbeats)");
        server.queue(R"(
            SELECT current_setting('synchronous_standby_names') <> ''
                       AND current_setting('synchronous_commit') NOT IN ('local', 'off'),
                   EXISTS (SELECT FROM pg_stat_replication)
                       OR EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'physical'))");
    }

    std::string const url_;
    std::optional<Pipeline> server_;
    std::uint64_t timeline_ = timeline_of(*server_);
    std::uint64_t const number_ = new_owner(*server_); // identifies this table's sessions
};

} // namespace

std::unique_ptr<MemberTable> open_postgresql_members(std::string const& url)
try {
    return std::make_unique<ThreadedMemberTable<PostgresqlMembers>>(url);
} catch (PostgresError const& error) {
    throw StoreError(log_line_for(url, error));
}

} // namespace janus::detail
