// The store in a PostgreSQL server or in Citus, and its table of members. The store passes each
// request to a lane, which is one connection with its own queue. docs/internals/postgresql.md
// explains how the parts fit.

#include "postgresql/postgresql_store.hpp"

#include <future>
#include <map>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "postgresql/citus/shard_router.hpp"
#include "postgresql/connection/pipeline.hpp"
#include "postgresql/connection/session.hpp"
#include "postgresql/database_watch.hpp"
#include "postgresql/inspection.hpp"
#include "postgresql/lanes/lane_pool.hpp"
#include "postgresql/postgresql_views.hpp"
#include "postgresql/schema.hpp"
#include "store/batching_store.hpp"
#include "store/member_table.hpp"
#include "store/runtime_rows.hpp"
#include "store/store_health.hpp"

namespace janus::detail {

namespace {

// -- the table of members

// A member must have time to find another host and send a heartbeat there within its grace period.
constexpr Duration heartbeat_timeout = seconds(3);

constexpr char const* heartbeat_sql = R"(
    INSERT INTO janus_heartbeats AS h (node, counter, at, report)
    SELECT $1::bigint, 1, now(), $2 WHERE $1::bigint <> 0
    ON CONFLICT (node) DO UPDATE SET counter = h.counter + 1, at = now(), report = $2)";

// The heartbeats are packed into one value, because the protocol would add more bytes to each row
// than the row has. The age is limited to what four bytes hold, which is 24 days. This cannot be a
// part of the heartbeat's statement, which does not see what was committed while it waited for its
// row.
constexpr char const* read_table_sql = R"(
    SELECT version, m.xmin::text::bigint, CASE WHEN m.xmin::text::bigint <> $1 THEN document END,
        counters, reports, {}, {}
    FROM (SELECT string_agg(int8send(node) || int8send(counter) || int4send(age::int), '')
                  AS counters,
              string_agg(int8send(node) || int8send(hash) || int4send(length(report)) || report, '')
                  FILTER (WHERE hash <> ALL ($2::bigint[])) AS reports
          FROM (SELECT node, counter, report, hash_array_extended(ARRAY[report], node) AS hash,
                    least(greatest(date_part('epoch', now() - at) * 1000, 0), 2147483647) AS age
                FROM janus_heartbeats) AS heartbeats) AS packed
        LEFT JOIN janus_members AS m ON true)";

// The columns of `read_table_sql`.
struct TableColumn {
    enum : int { version, writer, document, counters, reports, is_synchronous, has_standby };
};

// Queues the replacement of the document, which succeeds only if its version is as requested and no
// silent node has sent another heartbeat.
void queue_replacement(Pipeline& server, TableRequest const& request)
{
    Pipeline::Array silent_nodes;
    Pipeline::Array silent_counters;
    for (auto const& [node, counter] : request.silent) {
        silent_nodes.add(node);
        silent_counters.add(counter);
    }
    if (request.version == 0) { // the table may have been emptied
        server.queue("INSERT INTO janus_members VALUES (0, '') ON CONFLICT DO NOTHING");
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

// MemberTableCache keeps what one session has read from the membership tables, so that the server
// sends the document and each report only when they have changed. It needs no help from the
// writers. Discard it with its session, because another server may reuse transaction ids. It is not
// thread-safe.
class MemberTableCache {
public:
    // Queues `read_table_sql`.
    void queue_read(Pipeline& server) const
    {
        Pipeline::Array known;
        for (auto const& [node, report] : reports_) {
            known.add(report.hash);
        }
        server.queue_prepared("read_table", {document_writer_, known});
    }

    // Takes the result of that statement, and returns the document.
    std::string const& update_document(Pipeline::Rows const& rows)
    {
        if (std::uint64_t const writer = rows.number(TableColumn::writer);
            writer != document_writer_) {
            document_writer_ = writer;
            document_ = rows.bytes(TableColumn::document);
        }
        return document_;
    }

    // Takes the result of that statement, and returns all heartbeats with their reports.
    std::vector<Heartbeat> update_heartbeats(Pipeline::Rows const& rows)
    {
        for (std::string_view changed = rows.bytes(TableColumn::reports); !changed.empty();) {
            Report& report = reports_[take_big_endian(changed, 8)];
            report.hash = take_big_endian(changed, 8);
            std::size_t const size = take_big_endian(changed, 4);
            report.bytes = take_bytes(changed, size);
        }
        std::vector<Heartbeat> heartbeats;
        std::map<std::uint64_t, Report> present;
        for (std::string_view counters = rows.bytes(TableColumn::counters); !counters.empty();) {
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

private:
    struct Report {
        std::uint64_t hash = 0; // as the server computes it, from the node and the bytes
        std::string bytes;
    };

    std::uint64_t document_writer_ = 0; // the id of the transaction that wrote `document_`
    std::string document_;
    std::map<std::uint64_t, Report> reports_; // by node
};

// The table of members in PostgreSQL, with a session of its own. The end of a session does not
// prove that a node is dead, because its process may only have lost the connection. The constructor
// creates the tables if they are missing, and throws StoreError.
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
            is_prepared_ = false;
            session_.open();
            is_restored_ = is_recovered_to_target(session_.server());
            create_member_tables();
        }
        if (std::string failure = group_->rows_failure();
            request.heartbeat_node != 0 && !failure.empty()) {
            return {std::move(failure)};
        }
        if (!std::exchange(is_prepared_, true)) {
            prepare();
        }
        return exchange_around_locks(request.on_timeline(session_.timeline()));
    } catch (PostgresError const& error) {
        return {close_session(error)};
    }

private:
    bool may_change_schema() const { return group_->schema_changes == SchemaChanges::allowed; }

    // The tables hold nothing that the nodes cannot write again, so they may have been dropped.
    void create_member_tables()
    {
        Pipeline& server = session_.server();
        server.queue(
            "SELECT to_regclass('janus_members')::text || to_regclass('janus_heartbeats')");
        if (server.run().back().is_null(0)) {
            group_->search_path->require_unambiguous("janus_members");
            if (!may_change_schema()) {
                has_tables_ = false;
                return;
            }
            // New tables would be in the way of a restore into the emptied database.
            if (!has_store(server)) {
                throw PostgresError("its tables were dropped", PostgresError::Kind::refused);
            }
            queue_creation_lock(server);
            server.queue(R"(
                CREATE TABLE IF NOT EXISTS janus_heartbeats (
                    node bigint PRIMARY KEY, counter bigint, at timestamptz, report bytea))");
            // A table that is published for logical replication needs a primary key to be updated.
            server.queue(R"(
                CREATE TABLE IF NOT EXISTS janus_members (
                    version bigint, document bytea, id bigint PRIMARY KEY DEFAULT 1))");
            // Only a store's first table gets a row, so a dropped table counts as an emptied one.
            server.queue(R"(
                INSERT INTO janus_members SELECT 0, ''
                WHERE to_regclass('janus_had_members') IS NULL ON CONFLICT DO NOTHING)");
            server.queue("CREATE TABLE IF NOT EXISTS janus_had_members (id bigint PRIMARY KEY)");
            server.run();
        }
        session_.queue_takeover(number_);
        server.queue("UPDATE janus_members SET version = 0 WHERE false"); // checks permission
        server.run();
    }

    // After an error the session must be closed, because it may have some of the statements.
    void prepare()
    {
        Pipeline& server = session_.server();
        // Without a view of the standbys, the safe assumption is that there is one.
        char const* const has_standby = session_.access().sees_standbys ? has_standby_sql : "true";
        server.prepare("heartbeat", heartbeat_sql);
        server.prepare("read_table",
                       fmt::format(read_table_sql, is_synchronous_sql, has_standby).c_str());
        server.prepare("is_synchronous", fmt::format("SELECT {}", is_synchronous_sql).c_str());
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

    // A synchronous standby is checked before and after the commit, because a commit stops waiting
    // without a warning when `synchronous_standby_names` is cleared. The second check needs a round
    // trip of its own only if the last heartbeat has not seen that setting.
    TableResult exchange(TableRequest const& request)
    {
        Pipeline& server = session_.server();
        server.queue_prepared("heartbeat", {request.heartbeat_node, request.report});
        if (!request.document.empty()) {
            queue_replacement(server, request);
        }
        if (!request.forgotten.empty()) {
            queue_deletions(server, request);
        }
        cache_.queue_read(server);
        bool const checks_after = was_synchronous_;
        if (checks_after) {
            server.send();
            server.queue_prepared("is_synchronous", {});
        }
        std::vector<Pipeline::Rows> all = server.commit();
        Pipeline::Rows const table = all[all.size() - (checks_after ? 2 : 1)];
        was_synchronous_ = table.number(TableColumn::is_synchronous) != 0;
        if (was_synchronous_ && !checks_after) {
            server.queue_prepared("is_synchronous", {});
            all.push_back(server.run().back());
        }
        // The result of the replacement follows that of the heartbeat, and with version 0 also that
        // of the INSERT in `queue_replacement`.
        std::size_t const replacement = request.version == 0 ? 2 : 1;
        TableResult result{.was_replaced =
                               !request.document.empty() && all[replacement].count() == 1,
                           .version = table.number(TableColumn::version),
                           .document = cache_.update_document(table),
                           .heartbeats = cache_.update_heartbeats(table),
                           .timeline = session_.timeline(),
                           .is_restored = is_restored_,
                           .is_emptied = table.is_null(TableColumn::version)};
        bool const waits = session_.waits_for_standby() && group_->rows_wait_for_standby;
        if (waits && was_synchronous_ && all.back().number(0) != 0) {
            result.replication = Replication::synchronous;
        } else if (table.number(TableColumn::has_standby) != 0) {
            result.replication = Replication::asynchronous;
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
    bool is_prepared_ = false;
    bool was_synchronous_ = false; // the last heartbeat has seen `synchronous_standby_names`
    bool has_tables_ = true;       // false if a reader has found a store that no cluster has used
};

// -- the store

// This leaves a margin below PostgreSQL's 1 GB per value, because appended changes can double the
// size of a state.
constexpr std::size_t max_postgresql_value = std::size_t{256} << 20;
// The types serve only a warning, for which a locked table or a silent worker must not delay a
// start.
constexpr std::chrono::seconds max_wait_for_types{3};
// ViewThreads limits the queries by each field, but it sees a query only after its proof.
constexpr std::size_t max_open_proofs = 16 * ViewThreads::max_waiting;

// Adds the findings of one server to `all`. A server that cannot be examined is a problem too.
void examine(std::shared_ptr<SessionGroup> group, std::string const& server,
             StoreDiagnosis::Findings& all)
try {
    StoreDiagnosis::Findings const found = find_server_problems(std::move(group));
    auto const with_server = [&](std::string const& text) {
        return server.empty() ? text : fmt::format("on {}, {}", server, text);
    };
    std::ranges::transform(found.problems, std::back_inserter(all.problems), with_server);
    std::ranges::transform(found.risks, std::back_inserter(all.risks), with_server);
} catch (PostgresError const& error) {
    all.problems.push_back(fmt::format("{} is out of reach: {}. {}",
                                       server.empty() ? "the store" : server, error.cause(),
                                       error.hint()));
}

// Passes requests for rows to its router, which is a LanePool or, on Citus, a ShardRouter. Requests
// for views run on separate threads.
class PostgresqlStore final : public BatchingStore,
                              public StoreViews,
                              public StoreTimelines,
                              public StoreDiagnosis {
public:
    PostgresqlStore(std::string const& url, std::shared_ptr<SessionGroup> group)
        : BatchingStore(url_without_passwords(url), max_postgresql_value), group_(std::move(group)),
          main_(MainLane::open(context_, group_)), warnings_(main_->warnings_at_start())
    {
        if (group_->has_buckets) {
            connect_to_workers();
        } else {
            router_ = std::make_unique<LanePool>(context_, *main_);
            context_.router = router_.get();
            main_->ping();
        }
    }

    ~PostgresqlStore() override { close_lanes(); }

    // With SQL_ASCII, the server treats text as bytes.
    void require_utf8() const override
    {
        if (std::string const& encoding = main_->encoding();
            encoding != "UTF8" && encoding != "SQL_ASCII") {
            throw StoreError(fmt::format(
                "cannot use store '{}': its encoding is {}, but `@index` and `@column` need UTF8\n"
                "Use a database that was created with ENCODING 'UTF8'.",
                name(), encoding));
        }
    }

    void list_type(StoreKey from, std::size_t limit, Listed done) override
    {
        if (!is_catalog_type(from.type)) {
            return list(std::move(from), limit, std::move(done));
        }
        main_->add({.call = Call::list,
                    .write = {std::move(from)},
                    .limit = limit,
                    .listed = std::move(done)});
    }
    void due_in_shard(std::size_t shard, std::int64_t from, std::int64_t until, std::size_t limit,
                      Listed done) override
    {
        enqueue({.call = Call::due,
                 .write = {},
                 .due_from = RowTime(from),
                 .due_until = RowTime(until),
                 .limit = limit,
                 .listed = std::move(done),
                 .route = route_of(shard)});
    }
    void probe(std::size_t shard, Listed done) override
    {
        enqueue(
            {.call = Call::list, .write = {}, .listed = std::move(done), .route = route_of(shard)});
    }
    void prove(StoreKey key, Committed done) override
    {
        enqueue({.call = Call::prove, .write = {std::move(key)}, .committed = std::move(done)});
    }
    std::uint64_t interruptions(std::size_t shard) override
    {
        return shards_ != nullptr ? shards_->interruptions(shard)
                                  : main_->server()->interruptions.load();
    }
    // A lane that has no session has finished its requests too, so its failure does not count.
    void flush(Listed done) override
    {
        std::vector<Lane*> const lanes = router_->lanes();
        auto const missing = std::make_shared<std::size_t>(lanes.size());
        for (Lane* const lane : lanes) {
            lane->ping([missing, done](ListResult const&) {
                if (--*missing == 0) {
                    done({StoreStatus::done});
                }
            });
        }
    }
    std::size_t shard_count() const override
    {
        return shards_ != nullptr ? shards_->shard_count() : 1;
    }
    bool has_one_database() const override { return shards_ == nullptr; }

    // After a failure, the first grain to be loaded will report the error.
    std::vector<StoredType> types(StoreUser const&) override
    {
        std::vector<StoredType> found;
        // Appending the lowest character that text can hold skips all further rows of a type.
        for (std::string from = "\1";; from = found.back().name + '\1') {
            auto const listed = std::make_shared<std::promise<ListResult>>();
            list({from, {}}, 1, [listed](ListResult page) { listed->set_value(std::move(page)); });
            std::future<ListResult> future = listed->get_future();
            if (future.wait_for(max_wait_for_types) != std::future_status::ready) {
                return found;
            }
            ListResult const page = future.get();
            if (page.keys.empty()) {
                return found;
            }
            found.push_back({page.keys[0].type, {page.keys[0].key}});
        }
    }

    Findings find_problems() override
    {
        Findings found;
        examine(group_, "", found);
        if (shards_ != nullptr) {
            std::shared_ptr<ShardMap const> const map = shards_->map();
            for (auto const& [group, worker] : map->workers) {
                examine(shards_->coordinator().make_worker_group(worker),
                        fmt::format("the worker {}:{}", worker.host, worker.port), found);
            }
            std::ranges::copy(shards_->refusals(), std::back_inserter(found.problems));
        }
        return found;
    }

    StoreFeatures features() override
    {
        return {.views = this,
                .timelines = this,
                .diagnosis = this,
                .purging = this,
                .marking = &marking_};
    }
    void use_view(ViewRequest const& request, ViewUsed done) override
    {
        if (!main_->needs_proof() || !std::holds_alternative<SelectPage>(request.operation)) {
            return views_.submit(request, std::move(done));
        }
        // The listing carries the proof, and concurrent queries share its commit.
        Listed submit = [this, request, done](ListResult const& proof) {
            if (proof.status == StoreStatus::done) {
                views_.submit(request, done);
            } else {
                done({.failure = proof.failure});
            }
        };
        if (!proofs_.try_add(submit, max_open_proofs)) {
            return done({.refusal = ViewResult::Refusal::overloaded});
        }
        main_->add({.call = Call::list, .write = {}, .limit = 1, .listed = std::move(submit)});
    }
    std::uint64_t owner() const override { return context_.owner; }
    Timestamp deleted_logical_time() const override { return context_.deleted_logical_time; }
    void renew_owner() override
    {
        context_.owner = next_owner(context_.owner);
        main_->ping();
    }
    void stay_on(std::uint64_t timeline) override { context_.wanted_timeline = timeline; }
    bool can_lose_commits() const override { return shards_ == nullptr; }
    bool take_possible_loss() override { return group_->lossy_timeline.exchange(0) != 0; }
    void set_log(Log& log) override
    {
        group_->log = &log;
        if (shards_ != nullptr) {
            shards_->set_log(log);
        }
        for (std::string const& line : warnings_) {
            group_->warn(line);
        }
    }
    void read_from_snapshot() override
    try {
        if (shards_ != nullptr) {
            shards_->begin_snapshot();
        }
        context_.wants_snapshot = true;
    } catch (PostgresError const& error) {
        throw StoreError(log_line_for(group_->finder.url(), error));
    }
    void exit_when_replaced(Log& log) override { context_.watch_log = &log; }
    void watch_clock(NodeClock& clock) override { main_->watch_clock(clock); }
    std::unique_ptr<MemberTable> open_members() override
    {
        return std::make_unique<ThreadedMemberTable<PostgresqlMembers>>(group_);
    }

private:
    void enqueue(Request&& request) override { router_->submit(std::move(request)); }
    std::uint32_t route_of(std::size_t shard) const
    {
        return shards_ != nullptr ? static_cast<std::uint32_t>(shard) : no_route;
    }

    void connect_to_workers()
    try {
        auto router = std::make_unique<ShardRouter>(context_, *main_, group_);
        context_.router = shards_ = router.get();
        router_ = std::move(router);
        std::ranges::move(shards_->connect(), std::back_inserter(warnings_));
    } catch (PostgresError const& error) {
        throw StoreError(
            fmt::format("cannot use store '{}': {}\n{}", name(), error.cause(), error.hint()));
    } catch (StoreError const&) {
        close_lanes();
        throw;
    }

    // A callback on one lane may add a request to another, or even make the router add a lane.
    void close_lanes()
    {
        if (shards_ != nullptr) {
            shards_->stop_threads();
        }
        for (bool has_run = true; has_run;) {
            std::vector<Lane*> const lanes = router_->lanes();
            std::ranges::for_each(lanes, &Lane::stop);
            has_run = std::ranges::count_if(lanes, &Lane::drain) != 0 || lanes != router_->lanes();
        }
    }

    std::shared_ptr<SessionGroup> const group_;
    LaneContext context_{*this};
    std::unique_ptr<MainLane> const main_;
    std::vector<std::string> warnings_; // what was found before there was a log
    std::unique_ptr<LaneRouter> router_;
    ShardRouter* shards_ = nullptr; // points to router_, if the store is on Citus
    PostgresqlMarking marking_{group_};
    RequestLimit proofs_; // the listings that precede queries
    SharedSession view_session_{group_};
    ViewThreads views_{
        [this] { return make_postgresql_views(group_, view_session_, context_.wanted_timeline); }};
};

} // namespace

std::unique_ptr<Store> open_postgresql_for_reading(std::string const& url)
{
    return std::make_unique<PostgresqlStore>(
        url, std::make_shared<SessionGroup>(url, SchemaChanges::forbidden));
}

std::unique_ptr<Store> open_postgresql_for_restore(std::string const& url)
{
    auto const group = std::make_shared<SessionGroup>(url);
    group->is_for_restore = true;
    return std::make_unique<PostgresqlStore>(url, group);
}

} // namespace janus::detail

std::unique_ptr<janus::Store> janus::open_postgresql_store(std::string const& url)
{
    return std::make_unique<detail::PostgresqlStore>(url,
                                                     std::make_shared<detail::SessionGroup>(url));
}
