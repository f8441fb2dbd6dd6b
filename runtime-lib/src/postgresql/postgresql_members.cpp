#include "postgresql/postgresql_members.hpp"

#include <map>
#include <span>

#include <janus/store.hpp>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/database_watch.hpp"
#include "postgresql/schema.hpp"
#include "store/member_table.hpp"
#include "store/threaded_member_table.hpp"

namespace janus::detail {

namespace {

// A member must have time to find another host and send a heartbeat there within its grace period.
constexpr Duration heartbeat_timeout = seconds(3);

constexpr char const* synchronous_query =
    "SELECT current_setting('synchronous_standby_names') <> ''";

void queue_heartbeat(Pipeline& server, TableRequest const& request)
{
    server.queue(R"(
        INSERT INTO janus_heartbeats AS h (node, counter, at, report)
        SELECT $1::bigint, 1, now(), $2 WHERE $1::bigint <> 0
        ON CONFLICT (node) DO UPDATE SET counter = h.counter + 1, at = now(), report = $2)",
                 {request.heartbeat_node, request.report});
}

void queue_replacement(Pipeline& server, TableRequest const& request)
{
    Pipeline::Array silent_nodes;
    Pipeline::Array silent_counters;
    for (auto const& [node, counter] : request.silent) {
        silent_nodes.add(node);
        silent_counters.add(counter);
    }
    // The row locks order this update with a late heartbeat. Either the heartbeat comes first and
    // prevents the update, or its node reads that it has been declared dead.
    server.queue(R"(
        UPDATE janus_members SET version = version + 1, document = $1
        WHERE version = $2 AND (
            SELECT coalesce(
                bool_and(counter = ($4::bigint[])[array_position($3::bigint[], node)]), true)
            FROM (SELECT node, counter FROM janus_heartbeats WHERE node = ANY ($3::bigint[])
                  ORDER BY node FOR UPDATE) AS silent)
        RETURNING 1)",
                 {request.document, request.version, silent_nodes, silent_counters});
}

void queue_deletions(Pipeline& server, TableRequest const& request)
{
    Pipeline::Array forgotten;
    for (std::uint64_t const node : request.forgotten) {
        forgotten.add(node);
    }
    server.queue(R"(
        DELETE FROM janus_heartbeats WHERE node IN (
            SELECT node FROM janus_heartbeats WHERE node = ANY ($1) FOR UPDATE SKIP LOCKED))",
                 {forgotten});
}

// MemberTableCache keeps what one session has read from the membership tables, so that the server
// sends the document and each report only when they have changed. It needs no help from the
// writers. Discard it with its session, because another server may reuse transaction ids. It is not
// thread-safe.
class MemberTableCache {
public:
    /// Queues two statements. The first reads the version, which is its first column, and the
    /// document. The second reads the heartbeats.
    void queue_reads(Pipeline& server) const;
    /// Takes the result of the first statement, and returns the document.
    std::string const& update_document(Pipeline::Rows const& rows);
    /// Takes the result of the second statement, and returns all heartbeats with their reports.
    std::vector<Heartbeat> update_heartbeats(Pipeline::Rows const& rows);

private:
    struct Report {
        std::uint64_t hash = 0; // as the server computes it, from the node and the bytes
        std::string bytes;
    };

    std::uint64_t document_writer_ = 0; // the id of the transaction that wrote `document_`
    std::string document_;
    std::map<std::uint64_t, Report> reports_; // by node
};

std::string_view take_bytes(std::string_view& packed, std::size_t size)
{
    std::string_view const taken = packed.substr(0, size);
    packed.remove_prefix(taken.size());
    return taken;
}

std::uint64_t take_big_endian(std::string_view& packed, std::size_t size)
{
    std::uint64_t number = 0;
    for (char const byte : take_bytes(packed, size)) {
        number = number << 8 | static_cast<unsigned char>(byte);
    }
    return number;
}

// The heartbeats are packed into one value, because the protocol would add more bytes to each row
// than the row has. The age is limited to what four bytes hold, which is 24 days.
void MemberTableCache::queue_reads(Pipeline& server) const
{
    server.queue(R"(
        SELECT version, xmin::text::bigint, CASE WHEN xmin::text::bigint <> $1 THEN document END
        FROM janus_members)",
                 {document_writer_});
    Pipeline::Array known;
    for (auto const& [node, report] : reports_) {
        known.add(report.hash);
    }
    server.queue(R"(
        SELECT string_agg(int8send(node) || int8send(counter) || int4send(age::int), '') AS beats,
            string_agg(int8send(node) || int8send(hash) || int4send(length(report)) || report, '')
                FILTER (WHERE hash <> ALL ($1::bigint[])) AS reports
        FROM (SELECT node, counter, report, hash_array_extended(ARRAY[report], node) AS hash,
                  least(greatest(date_part('epoch', now() - at) * 1000, 0), 2147483647) AS age
              FROM janus_heartbeats) AS heartbeats)",
                 {known});
}

std::string const& MemberTableCache::update_document(Pipeline::Rows const& rows)
{
    if (std::uint64_t const writer = rows.number(1); writer != document_writer_) {
        document_writer_ = writer;
        document_ = rows.bytes(2);
    }
    return document_;
}

std::vector<Heartbeat> MemberTableCache::update_heartbeats(Pipeline::Rows const& rows)
{
    for (std::string_view changed = rows.bytes(1); !changed.empty();) {
        Report& report = reports_[take_big_endian(changed, 8)];
        report.hash = take_big_endian(changed, 8);
        std::size_t const size = take_big_endian(changed, 4);
        report.bytes = take_bytes(changed, size);
    }
    std::vector<Heartbeat> heartbeats;
    std::map<std::uint64_t, Report> present;
    for (std::string_view counters = rows.bytes(0); !counters.empty();) {
        Heartbeat& heartbeat = heartbeats.emplace_back();
        heartbeat.node = take_big_endian(counters, 8);
        heartbeat.counter = take_big_endian(counters, 8);
        heartbeat.age = static_cast<std::int64_t>(take_big_endian(counters, 4));
        present.insert(reports_.extract(heartbeat.node));
        heartbeat.report = present[heartbeat.node].bytes;
    }
    reports_ = std::move(present);
    return heartbeats;
}

class PostgresqlMembers {
public:
    explicit PostgresqlMembers(std::shared_ptr<SessionGroup> const& group)
        : group_(group), session_(group, heartbeat_timeout)
    {
        try {
            session_.open();
            is_restored_ = is_recovered_to_target(session_.server());
            number_ = new_owner(session_.server());
            create_member_tables();
        } catch (PostgresError const& error) {
            throw StoreError(close_session(error));
        }
    }

    TableResult run(TableRequest const& request)
    try {
        if (!has_tables_) {
            return {};
        }
        // The session is opened even if no heartbeat may be sent, because finding a new primary
        // also frees the session for rows from waiting for the former one.
        if (!session_.is_usable()) {
            cache_ = {};
            session_.open();
            is_restored_ = is_recovered_to_target(session_.server());
            session_.queue_takeover(number_);
            session_.server().run();
        }
        if (std::string failure = group_->rows_failure();
            request.heartbeat_node != 0 && !failure.empty()) {
            return {std::move(failure)};
        }
        return exchange_around_locks(request.on_timeline(session_.timeline()));
    } catch (PostgresError const& error) {
        return {close_session(error)};
    }

private:
    bool may_change_schema() const { return group_->schema_changes == SchemaChanges::allowed; }

    void create_member_tables()
    {
        Pipeline& server = session_.server();
        server.queue("SELECT to_regclass('janus_members')");
        if (server.run().back().is_null(0)) {
            group_->search_path->require_unambiguous("janus_members");
            if (!may_change_schema()) {
                has_tables_ = false;
                return;
            }
            queue_creation_lock(server);
            server.queue(R"(
                CREATE TABLE IF NOT EXISTS janus_heartbeats (
                    node bigint PRIMARY KEY, counter bigint, at timestamptz, report bytea))");
            // A table that is published for logical replication needs a primary key to be updated.
            server.queue(R"(
                CREATE TABLE IF NOT EXISTS janus_members (
                    version bigint, document bytea, id bigint PRIMARY KEY DEFAULT 1))");
            server.queue("INSERT INTO janus_members VALUES (0, '') ON CONFLICT DO NOTHING");
            server.run();
        }
        session_.queue_takeover(number_);
        server.queue("UPDATE janus_members SET version = 0 WHERE false"); // checks permission
        server.run();
    }

    // After a lock timeout only the heartbeat is repeated, so that a locked document cannot cost
    // this node its lease. The caller sees that its document was not stored, and tries again.
    TableResult exchange_around_locks(TableRequest request)
    {
        Duration const deadline = time_since_boot() + heartbeat_timeout;
        for (;;) {
            try {
                return exchange(request);
            } catch (PostgresError const& error) {
                if (error.kind() != PostgresError::Kind::locked || time_since_boot() >= deadline) {
                    throw;
                }
            }
            session_.end_stalled_sessions();
            request = {request.heartbeat_node, request.report};
        }
    }

    // The standbys are checked before and after the commit, in the same round trip, because a
    // commit stops waiting without a warning when `synchronous_standby_names` is cleared.
    TableResult exchange(TableRequest const& request)
    {
        Pipeline& server = session_.server();
        queue_heartbeat(server, request);
        if (!request.document.empty()) {
            queue_replacement(server, request);
        }
        if (!request.forgotten.empty()) {
            queue_deletions(server, request);
        }
        cache_.queue_reads(server);
        server.queue(synchronous_query);
        server.send();
        std::string const replication_query =
            std::string(synchronous_query) + ", " + has_standby_sql;
        server.queue(session_.access().sees_standbys ? replication_query.c_str()
                                                     : synchronous_query);
        std::vector<Pipeline::Rows> const all = server.commit();
        enum Read : std::size_t { members, heartbeats, before, after, reads };
        std::span const rows = std::span(all).last(reads);
        TableResult result{.was_replaced = !request.document.empty() && all[1].count() == 1,
                           .version = rows[members].number(0),
                           .document = cache_.update_document(rows[members]),
                           .heartbeats = cache_.update_heartbeats(rows[heartbeats]),
                           .timeline = session_.timeline(),
                           .is_restored = is_restored_};
        bool const waits = session_.waits_for_standby() && group_->rows_wait_for_standby;
        if (waits && rows[before].number(0) != 0 && rows[after].number(0) != 0) {
            result.replication = Replication::synchronous;
        } else if (!session_.access().sees_standbys) {
            result.replication = Replication::asynchronous; // the safe assumption
        } else if (rows[after].number(1) != 0) {
            result.replication = Replication::asynchronous;
            result.warning =
                "the PostgreSQL server has standbys, but no synchronous one: a failover would lose "
                "the last writes of a node that dies with it. Set synchronous_standby_names, and "
                "synchronous_commit = on";
        }
        return result;
    }

    std::string close_session(PostgresError const& error)
    {
        return log_line_for(group_->finder.url(), session_.close_after(error));
    }

    std::shared_ptr<SessionGroup> const group_;
    Session session_;
    MemberTableCache cache_;
    std::uint64_t number_ = 0; // the advisory lock that identifies this table's sessions
    bool is_restored_ = false; // see `TableResult::is_restored`
    bool has_tables_ = true;   // false if a reader has found a store that no cluster has used
};

} // namespace

std::unique_ptr<MemberTable> open_postgresql_members(std::shared_ptr<SessionGroup> const& group)
{
    return std::make_unique<ThreadedMemberTable<PostgresqlMembers>>(group);
}

} // namespace janus::detail
