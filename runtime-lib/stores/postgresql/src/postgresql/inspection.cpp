// The first part exports and checks the rows in a read-only snapshot, and reads around damaged
// pages. The second asks the server's own views for problems that need an operator.
#include "postgresql/inspection.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "postgresql/citus/coordinator.hpp"
#include "postgresql/connection/pipeline.hpp"
#include "postgresql/schema.hpp"
#include "postgresql/statements.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

// -- rows and their damage

namespace {

// One page of large states may keep the server silent for a while.
constexpr Duration export_timeout = seconds(60);

// A check of all rows keeps the server silent for as long as it takes.
constexpr Duration check_timeout = seconds(3'600);

using TablesVisitor = std::function<void(Pipeline&, Tables)>;

// Runs `select` through a cursor. Calls `visit` for each row, with its page and its number there.
void for_each_result(Pipeline& server, Tables tables, std::string const& select,
                     std::function<void(Pipeline::Rows const&, int)> const& visit)
{
    server.queue(tables.sql("DECLARE exported CURSOR FOR " + select).c_str());
    for (;;) {
        Pipeline::Rows const page = server.query("FETCH 256 FROM exported");
        for (int at = 0; at < page.count(); ++at) {
            visit(page, at);
        }
        if (page.count() == 0) {
            server.queue("CLOSE exported");
            server.run();
            return;
        }
    }
}

StoreKey key_in(Pipeline::Rows const& page, int at)
{
    return {std::string(page.bytes(0, at)), std::string(page.bytes(1, at))};
}

void visit_rows(Pipeline& server, Tables tables, std::string_view condition,
                RowVisitor const& visit)
{
    std::string const select = fmt::format(R"(
        SELECT type, {}, bytes || coalesce((
                SELECT string_agg(c.bytes, '' ORDER BY c.etag) FROM janus_changes c
                WHERE c.type = g.type AND c.key = g.key /*+AND c.bucket = ?*/), ''),
            etag, stored_at, revision, checksum, next_reminder
        FROM janus_grains g WHERE (etag <> 0 OR checksum <> 0) AND {} /*+AND bucket = ?*/)",
                                           whole_key_sql(), condition);
    for_each_result(server, tables, select, [&](Pipeline::Rows const& page, int at) {
        StoreKey const key = key_in(page, at);
        StoreRow row{.has_state = !page.is_null(2, at),
                     .bytes = std::string(page.bytes(2, at)),
                     .etag = page.number(3, at),
                     .stored_at = page.time(4, at),
                     .revision = static_cast<std::uint32_t>(page.number(5, at)),
                     .checksum = page.number(6, at),
                     .next_reminder = page.time(7, at)};
        row.checksum = written_checksum(key, row);
        visit(key, std::move(row));
    });
}

// Reads all rows of tables that may have damaged pages. A row may be visited more than once.
class TableRescue {
public:
    explicit TableRescue(RowVisitor const& visit) : visit_(visit) {}

    void run(Pipeline& server, Tables tables)
    {
        server.queue("SET LOCAL enable_seqscan = on"); // an index may be damaged
        server.queue("SAVEPOINT rescue");
        server.run();
        if (try_read(server, [&] { visit_rows(server, tables, "true", visit_); })) {
            return;
        }
        server.queue("SET LOCAL enable_seqscan = off"); // it would not stay within a range
        server.queue("SAVEPOINT rescue");
        std::string const partitions_sql =
            tables.sql("SELECT inhrelid::regclass::text FROM pg_inherits"
                       " WHERE inhparent = 'janus_grains'::regclass");
        Pipeline::Rows const partitions = server.query(partitions_sql.c_str());
        if (partitions.count() == 0) {
            visit_in_ranges(server, tables);
        }
        for (int at = 0; at < partitions.count(); ++at) {
            visit_in_ranges(server, tables.with_partition(std::string(partitions.bytes(0, at))));
        }
    }

    // The last error that damage has caused.
    std::optional<PostgresError> const& error() const { return error_; }

private:
    // A position is the number of a page, followed by that of a row in the page.
    static constexpr std::uint64_t rows_per_page = 2'048;
    static constexpr std::uint64_t end_position = rows_per_page * (UINT32_MAX - 1);

    static std::string ctid_of(std::uint64_t position)
    {
        position = std::min(position, end_position);
        return fmt::format("'({},{})'::tid", position / rows_per_page, position % rows_per_page);
    }

    // A scan ends at the first damage, so the range shrinks there until it is a single row. If that
    // row's key can be read, only its state is lost, and otherwise its whole page.
    void visit_in_ranges(Pipeline& server, Tables const& table)
    {
        for (std::uint64_t first = 0, count = 1; first < end_position;) {
            std::string const range =
                fmt::format("g.ctid >= {} AND g.ctid < {}", ctid_of(first), ctid_of(first + count));
            if (try_read(server, [&] { visit_rows(server, table, range, visit_); })) {
                first += std::exchange(count, 2 * count);
            } else if (count > 1) {
                count /= 2;
            } else if (try_read(server, [&] { visit_as_damaged(server, table, range); })) {
                ++first;
            } else {
                first += rows_per_page - first % rows_per_page;
            }
        }
    }

    // Reports the keys in a range with a made-up row that has no state.
    void visit_as_damaged(Pipeline& server, Tables const& table, std::string const& range)
    {
        for_each_result(server, table,
                        "SELECT type, key FROM janus_grains g WHERE /*+bucket = ? AND*/ " + range,
                        [&](Pipeline::Rows const& page, int at) {
                            visit_(key_in(page, at), {.bytes = {}, .etag = 1, .checksum = 1});
                        });
    }

    bool try_read(Pipeline& server, std::function<void()> const& read)
    try {
        read();
        return true;
    } catch (PostgresError const& error) {
        if (!error.is_damaged_page()) {
            throw;
        }
        error_ = error;
        server.queue("ROLLBACK TO rescue");
        server.run();
        return false;
    }

    RowVisitor const& visit_;
    std::optional<PostgresError> error_;
};

// The server keeps large values in pages of their own, which it reads only if it needs a value.
void read_large_values(Pipeline& server, Tables tables)
{
    for (std::string const table : {"janus_grains", "janus_changes"}) {
        server.queue(
            tables.sql("SELECT count(bytes || '') FROM " + table + " /*+WHERE bucket = ?*/")
                .c_str());
    }
    server.run();
}

// The session forbids scans of tables, so the inner queries below use the indexes. An outer query
// has no condition that an index could serve, except for the bucket.
void find_hidden_rows(Pipeline& server, Tables tables, std::vector<StoreDamage>& found)
{
    auto const report = [&](char const* problem, std::string const& select) {
        for_each_result(server, tables, select, [&](Pipeline::Rows const& page, int at) {
            found.push_back({problem, key_in(page, at)});
        });
    };
    report("the store cannot find its row",
           fmt::format(R"(
        SELECT type, {0} FROM janus_grains g WHERE etag <> 0 /*+AND bucket = ?*/
            AND (g.key <> {1} OR ARRAY[g.etag] <> ARRAY(
                SELECT i.etag FROM janus_grains i
                WHERE i.type = g.type AND i.key = g.key /*+AND i.bucket = ?*/)))",
                       whole_key_sql(), stored_key_sql(whole_key_sql())));
    report("the index of reminders is damaged at the time of its reminder",
           fmt::format(R"(
        SELECT type, {} FROM (
            SELECT type, key, next_reminder, count(*) OVER same AS rows_at_time,
                row_number() OVER same AS place
            FROM janus_grains WHERE next_reminder + etag * 0 > 0 /*+AND bucket = ?*/
            WINDOW same AS (PARTITION BY next_reminder)) g
        WHERE CASE WHEN place = 1 THEN rows_at_time <> (
            SELECT count(*) FROM janus_grains i
            WHERE i.next_reminder > 0 AND i.next_reminder = g.next_reminder
                /*+AND i.bucket = ?*/) END)",
                       whole_key_sql()));
}

// Runs a query that counts rows, once through the index that its condition uses and once without.
bool lacks_index_entries(Pipeline& server, Tables tables, std::string const& counting)
{
    std::string const count = tables.sql(counting + " /*+AND bucket = ?*/");
    for (std::string_view const scans : {"on", "off"}) {
        server.queue("SELECT set_config('enable_seqscan', $1, true),"
                     " set_config('enable_indexscan', (NOT $1::bool)::text, true),"
                     " set_config('enable_bitmapscan', 'off', true)",
                     {scans});
        server.queue(count.c_str());
    }
    std::vector<Pipeline::Rows> const results = server.run();
    return results[1].number(0) != results[3].number(0);
}

// With buckets, the outer queries may read through the primary key, and would miss what it lacks.
void check_indexes(Pipeline& server, Tables tables, std::vector<StoreDamage>& found)
{
    if (lacks_index_entries(server, tables,
                            "SELECT count(etag) FROM janus_grains WHERE type >= ''")) {
        found.push_back({"the index of the rows does not match their table"});
    }
    if (tables == Tables::catalog() || !has_entry_tables(server)) {
        return;
    }
    for (char const* const counting : {"SELECT count(id) FROM janus_tables WHERE type >= ''",
                                       "SELECT count(checksum) FROM janus_entries WHERE id > 0"}) {
        if (lacks_index_entries(server, tables, counting)) {
            found.push_back({"an index of janus_tables or janus_entries does not match its table"});
        }
    }
    std::string const lost = tables.sql(R"(
        SELECT FROM (SELECT DISTINCT id FROM janus_entries /*+WHERE bucket = ?*/ OFFSET 0) e
        WHERE (SELECT true FROM janus_tables t WHERE t.id = e.id /*+AND bucket = ?*/) IS NULL)");
    if (server.query(lost.c_str()).count() != 0) {
        found.push_back({lost_table_text});
    }
}

void begin_snapshot(Pipeline& server)
{
    server.queue("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    // The limits of a role suit short requests, but one check reads a whole table.
    server.queue("SET LOCAL statement_timeout = 0");
    server.queue("SET LOCAL idle_in_transaction_session_timeout = 0");
    server.queue("SELECT 1"); // the first query takes the snapshot
    server.run();
}

// Whether the workers' snapshots must show one instant, for which writes are paused.
enum class Snapshots : std::uint8_t { simultaneous, independent };

// Calls `visit` for each shard of Citus, in a snapshot on its worker. Throws if a shard has moved
// meanwhile.
void visit_shards(std::shared_ptr<SessionGroup> const& group, Snapshots snapshots, Duration timeout,
                  TablesVisitor const& visit)
{
    Coordinator coordinator(group);
    ShardMap const map = coordinator.read_map();
    std::map<std::uint64_t, Session> workers;
    for (auto const& [number, address] : map.workers) {
        workers.try_emplace(number, coordinator.make_worker_group(address), timeout)
            .first->second.open();
    }
    auto const begin_snapshots = [&] {
        for (auto& [number, session] : workers) {
            begin_snapshot(session.server());
        }
    };
    if (snapshots == Snapshots::simultaneous) {
        coordinator.pause_writes(begin_snapshots);
    } else {
        begin_snapshots();
    }
    for (ShardMap::Shard const& shard : map.shards) {
        visit(workers.at(shard.group).server(), Tables::of_bucket(shard.bucket));
    }
    coordinator.require_unmoved(map);
}

// Calls `visit` for each set of tables that has rows of the store. Throws StoreError.
void visit_tables(std::string const& address, Snapshots snapshots, Duration timeout,
                  TablesVisitor const& visit)
try {
    std::string const name = url_without_passwords(address);
    auto const group = std::make_shared<SessionGroup>(address);
    Session session(group, timeout);
    session.open();
    Pipeline& server = session.server();
    begin_snapshot(server);
    require_tables(server, name);
    require_whole_store(server, name);
    group->has_buckets = has_bucket_column(server);
    visit(server, group->has_buckets ? Tables::catalog() : Tables::plain());
    if (group->has_buckets) {
        visit_shards(group, snapshots, timeout, visit);
    }
} catch (PostgresError const& error) {
    throw StoreError(log_line_for(address, error));
}

} // namespace

void export_postgresql_rows(std::string const& address, RowVisitor const& visit)
{
    TableRescue rescue(visit);
    visit_tables(address, Snapshots::simultaneous, export_timeout,
                 [&](Pipeline& server, Tables tables) { rescue.run(server, tables); });
    if (rescue.error()) {
        throw StoreError(log_line_for(address, *rescue.error()));
    }
}

// A listing leaves out the erased rows, so their checksums are checked here.
std::vector<StoreDamage> find_postgresql_damage(std::string const& address)
{
    std::vector<StoreDamage> found;
    auto const check_erased = [&](StoreKey const& key, StoreRow const& row) {
        if (row.checksum != 0) {
            found.push_back({false_erasure_text, key});
        }
    };
    visit_tables(address, Snapshots::independent, check_timeout,
                 [&](Pipeline& server, Tables tables) {
                     try {
                         visit_rows(server, tables, "bytes IS NULL", check_erased);
                         find_hidden_rows(server, tables, found);
                         read_large_values(server, tables);
                         check_indexes(server, tables, found);
                     } catch (PostgresError const& error) {
                         if (!error.is_damaged_page()) {
                             throw;
                         }
                         found.push_back({log_line_for(address, error)});
                         server.queue("ROLLBACK");
                         begin_snapshot(server);
                     }
                 });
    return found;
}

// -- the problems of a server, for `janusc cluster doctor`

namespace {

constexpr Duration diagnosis_timeout = seconds(5);
// A row that each of this many transactions has written fills hundreds of pages.
constexpr std::uint64_t min_snapshot_age = 10'000;
// This is half of what a server can use, and five times the age at which vacuum normally freezes.
constexpr std::uint64_t min_wraparound_age = 1'000'000'000;

// One of the server's views, with a query for the rows in it that hold vacuum back. The query
// returns a description with advice, the oldest transaction id, and whether that affects the
// tables of the store. Every role may see these columns, even for the sessions of other roles.
struct SnapshotSource {
    char const* view;
    char const* query;
};

// The sessions without a role are those of autovacuum, which holds nothing back. A slot that is in
// use for logical decoding holds back only the catalogs.
constexpr std::array<SnapshotSource, 3> snapshot_sources{{
    {"pg_stat_activity", R"(
        SELECT format(CASE WHEN datid IS NULL
                THEN 'the feedback of a standby, in session %s (user %s, application %s). End the'
                     || ' long transaction on the standby, or turn hot_standby_feedback off'
                ELSE 'the transaction of session %s (user %s, application %s). End that transaction'
                END, pid, usename, application_name),
            CASE WHEN backend_xmin IS NULL OR age(backend_xid) > age(backend_xmin)
                THEN backend_xid ELSE backend_xmin END,
            backend_xid IS NOT NULL OR coalesce(datname = current_database(), true)
        FROM pg_stat_activity WHERE usesysid IS NOT NULL AND pid <> pg_backend_pid())"},
    {"pg_prepared_xacts", R"(
        SELECT format('the prepared transaction %L. Commit it or roll it back', gid),
            transaction, true
        FROM pg_prepared_xacts)"},
    {"pg_replication_slots", R"(
        SELECT format('the replication slot %L. Let its consumer catch up, end the long transaction'
                      || ' on its standby, or drop the slot', slot_name), id, affects
        FROM pg_replication_slots,
            LATERAL (VALUES (xmin, true), (catalog_xmin, NOT active)) held(id, affects))"},
}};

struct OldSnapshot {
    std::string holder; // ends with advice
    std::string transaction;
    std::uint64_t age = 0;
    bool affects_store = false;
};

std::string cannot_check(std::string_view what, std::string_view views)
{
    return fmt::format("{} cannot be checked, because the role may not read {}. Allow that, or use "
                       "another role",
                       what, views);
}

// Returns the oldest first, and adds a line to `problems` for each view that cannot be read.
std::vector<OldSnapshot> list_old_snapshots(Pipeline& server, std::vector<std::string>& problems)
{
    std::vector<OldSnapshot> found;
    for (SnapshotSource const& source : snapshot_sources) {
        std::string const sql = fmt::format(R"(
            SELECT holder, min(id::text), max(age(id))::bigint, bool_or(affects)
            FROM ({}) source(holder, id, affects) WHERE age(id) >= {} GROUP BY holder)",
                                            source.query, min_snapshot_age);
        std::optional<Pipeline::Rows> const rows = run_if_offered(server, sql.c_str());
        if (!rows) {
            problems.push_back(cannot_check("old snapshots", source.view));
        }
        for (int row = 0; rows && row < rows->count(); ++row) {
            found.push_back({std::string(rows->bytes(0, row)), std::string(rows->bytes(1, row)),
                             rows->number(2, row), rows->number(3, row) != 0});
        }
    }
    std::ranges::stable_sort(found, std::greater(), &OldSnapshot::age);
    return found;
}

// On a busy server, even a short query falls behind by many transactions.
std::vector<OldSnapshot> list_lasting_snapshots(Pipeline& server,
                                                std::vector<std::string>& problems)
{
    std::vector<OldSnapshot> found = list_old_snapshots(server, problems);
    if (found.empty()) {
        return found;
    }
    server.queue("SELECT pg_sleep(1)");
    server.run();
    std::vector<std::string> repeated;
    std::vector<OldSnapshot> const later = list_old_snapshots(server, repeated);
    std::erase_if(found, [&](OldSnapshot const& first) {
        return std::ranges::none_of(later, [&](OldSnapshot const& second) {
            return second.holder == first.holder && second.transaction == first.transaction;
        });
    });
    return found;
}

// The server refuses all writes when any of its databases has run out of ids of either kind.
void check_wraparound(Pipeline& server, std::vector<OldSnapshot> const& snapshots,
                      std::vector<std::string>& problems)
{
    std::optional<Pipeline::Rows> const oldest = run_if_offered(server, R"(
        SELECT datname::text, greatest(age(datfrozenxid), mxid_age(datminmxid))::bigint
        FROM pg_database ORDER BY 2 DESC LIMIT 1)");
    if (!oldest) {
        return problems.push_back(cannot_check("wraparound", "pg_database"));
    }
    std::uint64_t const age = oldest->number(1);
    if (age < min_wraparound_age) {
        return;
    }
    bool const is_held = !snapshots.empty() && snapshots[0].age >= age / 2;
    problems.push_back(fmt::format(
        "the server approaches wraparound, and refuses all writes after about {} million more "
        "transactions. {} VACUUM in every database, beginning with '{}'",
        (INT32_MAX - std::min<std::uint64_t>(age, INT32_MAX)) / 1'000'000,
        is_held ? fmt::format("Vacuum is held back by {}. Then run", snapshots[0].holder)
                : "No snapshot that this role can see holds vacuum back, so run",
        oldest->bytes(0)));
}

} // namespace

void check_standbys(Session& session, std::vector<std::string>& problems)
{
    if (!session.has_synchronous_standby() && session.shows_standby()) {
        problems.emplace_back(
            "the PostgreSQL server has standbys, but no synchronous one: a failover would lose the "
            "last acknowledged writes. Set synchronous_standby_names, and synchronous_commit = on");
    }
}

StoreDiagnosis::Findings find_server_problems(std::shared_ptr<SessionGroup> group)
{
    Session session(std::move(group), diagnosis_timeout);
    session.open();
    Pipeline& server = session.server();
    std::vector<std::string> problems =
        session.access().sees_locks
            ? describe_lasting_holders(server)
            : std::vector{cannot_check("locks", "pg_locks or pg_stat_activity")};
    std::vector<OldSnapshot> const snapshots = list_lasting_snapshots(server, problems);
    check_wraparound(server, snapshots, problems);
    for (OldSnapshot const& snapshot : snapshots) {
        if (snapshot.affects_store) {
            problems.push_back(fmt::format(
                "an old snapshot keeps vacuum {} transactions behind, which slows writes down. It "
                "belongs to {}",
                snapshot.age, snapshot.holder));
        }
    }
    check_standbys(session, problems);
    StoreDiagnosis::Findings found{std::move(problems)};
    server.queue("SELECT current_setting('data_checksums') = 'on'");
    if (server.run().back().number(0) == 0) {
        found.risks.emplace_back("data_checksums is off, so a damaged index can hide a grain or a "
                                 "reminder. Turn it on with pg_checksums");
    }
    return found;
}

} // namespace janus::detail
