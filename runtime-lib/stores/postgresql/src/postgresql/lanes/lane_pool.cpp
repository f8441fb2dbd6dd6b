// MainLane opens or creates the store. LanePool opens extra lanes to the same server while the
// others are full, and closes them when they are idle.
#include "postgresql/lanes/lane_pool.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "postgresql/citus/citus_schema.hpp"
#include "postgresql/inspection.hpp"
#include "postgresql/schema.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

// -- the main lane

namespace {

// Creates the tables if that is needed and allowed, and verifies them. Returns whether the store
// has buckets.
bool open_tables(Session& session, SessionGroup const& group, std::string_view name)
{
    SchemaChanges const changes = group.schema_changes;
    RestoreMark const mark = group.is_for_restore ? restore_of_any_dump : no_restore;
    Pipeline& server = session.server();
    bool const is_citus = has_citus(server);
    if (is_citus) {
        require_coordinator(server);
    }
    // A user of existing tables needs no permission to create any.
    if (changes == SchemaChanges::allowed && is_citus && !has_store(server)) {
        create_distributed_tables(session, mark);
    }
    if (changes == SchemaChanges::allowed && !has_store(server)) {
        create_tables(server, mark);
    }
    if (changes == SchemaChanges::allowed && is_emptied_store(server)) {
        queue_format_row(server, mark);
        server.run();
    }
    require_tables(server, name);
    if (!group.is_for_restore) {
        require_whole_store(server, name);
    }
    bool const has_buckets = has_bucket_column(server);
    if (has_buckets && !is_citus) {
        throw PostgresError("its tables were made for Citus, which this server lacks",
                            PostgresError::Kind::refused,
                            "Move a store with `janusc state dump` and `janusc state restore`.");
    }
    if (is_citus && !has_buckets) {
        refuse_distributed_tables(server);
    }
    return has_buckets;
}

} // namespace

std::unique_ptr<MainLane> MainLane::open(LaneContext& context,
                                         std::shared_ptr<SessionGroup> const& group)
{
    Session first(group, rows_timeout);
    std::unique_ptr<MainLane> lane;
    try {
        first.open();
        group->has_buckets = open_tables(first, *group, context.store.name());
        if (group->has_buckets) {
            first.plan_for_buckets();
        }
        context.owner = new_owner(first.server());
        Tables const tables = group->has_buckets ? Tables::catalog() : Tables::plain();
        auto server = std::make_shared<RowServer>(group, context);
        lane.reset(new MainLane(context, std::move(server), tables));
        lane->session_.take_over(first);
        lane->encoding_ = lane->session_.server().announced("server_encoding");
        lane->access_at_start_ = lane->session_.access();
        lane->warnings_at_start_ = lane->access_at_start_.warnings();
        check_standbys(lane->session_, lane->warnings_at_start_);
        lane->clock_at_start_ = read_server_clock(lane->session_.server());
        lane->begin_session();
        return lane;
    } catch (PostgresError const& error) {
        PostgresError const explained = (lane ? lane->session_ : first).close_after(error);
        throw StoreError(fmt::format("cannot use store '{}': {}\n{}", context.store.name(),
                                     explained.cause(), explained.hint()));
    }
}

MainLane::~MainLane()
{
    if (ticker_) {
        ticker_->stop();
    }
    try {
        if (session_.is_usable()) {
            session_.server().queue("SELECT pg_advisory_unlock_all()");
            server_->watch.queue_removal(session_.server());
            session_.server().run();
        }
    } catch (PostgresError const&) { // the lock has ended with the session
    }
}

void MainLane::watch_clock(NodeClock& clock)
{
    if (clock.is_real()) {
        clock.begin_with(clock_at_start_);
        server_->watch.report_time_to(clock);
        auto const tick = [this, &clock] {
            clock.tick();
            ticker_->set((time_since_boot() + clock_tick_interval).millis());
        };
        ticker_.emplace([] { return time_since_boot().nanoseconds(); }, tick);
        tick();
    }
}

// The proof shows that the server is still the primary. A tool, which has no `watch_log`, reads
// without it. A member of a cluster, which has a `wanted_timeline`, needs none, because its
// heartbeats show the same.
bool MainLane::needs_proof() const
{
    return proof_.is_possible() && context_.watch_log != nullptr && context_.wanted_timeline == 0;
}

void MainLane::on_opened()
{
    Pipeline& server = session_.server();
    if (Log* const log = context_.watch_log) {
        server_->watch.require_table(server, *log);
    }
    has_citus_ = has_citus(server);
    check_server();
    session_.queue_takeover(owner());
    // This statement never runs, but preparing it reveals a table that is locked against writes.
    server.prepare("", tables_.sql("DELETE FROM janus_grains WHERE false").c_str());
    server.run();
    proof_.check_standbys(session_);
    is_pooled_ = session_.is_pooled();
    server_->group->rows_wait_for_standby = session_.waits_for_standby();
}

void MainLane::on_reopened()
{
    server_->group->set_rows_failure(session_.is_open() ? "" : session_failure().text);
}

void MainLane::check_periodically()
{
    check_server();
    check_watch();
}

void MainLane::check_server()
{
    if (server_->group->has_buckets) {
        verify_citus_server(session_, coordinator_group, nullptr);
    } else if (has_citus_) {
        refuse_distributed_tables(session_.server());
    }
    if (context_.watch_log != nullptr && context_.wanted_timeline == 0) {
        proof_.check_standbys(session_);
    }
}

void MainLane::run_transaction(Requests requests, StoredKeys const& keys, Locks locks)
{
    Batch batch = begin_batch(requests, keys, locks);
    if (needs_proof() && PrimaryProof::is_wanted_by(requests)) {
        PrimaryProof::queue(session_.server(), server_->group->has_buckets);
        batch.skip_result();
    }
    batch.add(tables_, requests);
    batch.run();
}

// -- the pool

namespace {

// Keys that share a route also share a lane, so there are many more routes than requests.
constexpr std::size_t route_count = 32'768;
// An extra lane closes after this long without a request.
constexpr Duration max_idle_time = seconds(30);
// How long an extra lane stays closed after it could not be opened, and after it has lost its
// session.
constexpr Duration pause_after_refusal = seconds(30);
constexpr Duration pause_after_loss = seconds(1);

// Heartbeats, queries and new nodes cannot do without a connection, so an extra lane leaves at
// least half of every limit to them.
constexpr char const* spare_connections_query = R"(
    SELECT FROM pg_roles r, pg_database d, LATERAL (
        SELECT count(*) AS of_server, count(*) FILTER (WHERE usesysid = r.oid) AS of_role,
            count(*) FILTER (WHERE datid = d.oid) AS of_database
        FROM pg_stat_activity WHERE datid IS NOT NULL) used
    WHERE rolname = session_user AND datname = current_database()
        AND 2 * of_server <= current_setting('max_connections')::int
        AND (rolconnlimit < 0 OR 2 * of_role <= rolconnlimit)
        AND (datconnlimit < 0 OR 2 * of_database <= datconnlimit))";

} // namespace

class LanePool::ExtraLane final : public Lane {
public:
    ExtraLane(LanePool& pool, std::size_t index)
        : Lane(pool.context_, pool.main_.server()), pool_(pool), index_(index)
    {}

private:
    bool update_demand() override { return pool_.try_keep_open(index_); }
    void on_opened() override
    {
        session_.server().queue(spare_connections_query);
        if (session_.server().run().back().count() == 0) {
            throw PostgresError("it has too few free connections", PostgresError::Kind::refused);
        }
    }
    void on_reopened() override
    {
        pool_.set_state(index_, session_.is_open() ? State::open : State::closed,
                        pause_after_refusal);
    }
    void on_closed() override { pool_.set_state(index_, State::closed, pause_after_loss); }
    Tables tables_of(Request const&) override { return Tables::plain(); }

    LanePool& pool_;
    std::size_t const index_;
};

LanePool::LanePool(LaneContext& context, MainLane& main)
    : context_(context), main_(main), routes_(route_count)
{
    entries_[0].lane = &main;
    entries_[0].state = State::open;
}

LanePool::~LanePool() = default;

void LanePool::submit(BatchingStore::Request&& request)
{
    if (request.listed) {
        return main_.add(std::move(request));
    }
    request.route = static_cast<std::uint32_t>(StoreKeyHash()(request.write.key) % route_count);
    Lane* lane = nullptr;
    {
        LockGuard const guard(lock_);
        Route& route = routes_[request.route];
        if (route.pending++ == 0) {
            route.lane = choose_lane() & ((1U << lane_bits) - 1);
        }
        Entry& entry = entries_[route.lane];
        ++entry.pending;
        entry.was_used = true;
        lane = entry.lane;
    }
    lane->add(std::move(request));
}

// The caller holds the lock.
std::size_t LanePool::choose_lane()
{
    if (context_.wants_snapshot) {
        return 0;
    }
    std::size_t least_busy = 0;
    for (std::size_t index = 0; index < max_lanes; ++index) {
        Entry const& entry = entries_[index];
        if (entry.state != State::open) {
            continue;
        }
        if (entry.pending < BatchingStore::max_batch) {
            return index;
        }
        least_busy = entry.pending < entries_[least_busy].pending ? index : least_busy;
    }
    open_another_lane();
    return least_busy;
}

// Lanes are opened one at a time. The size of a pooler's pool is unknown, so a store behind one
// takes no further connection from it. The caller holds the lock.
void LanePool::open_another_lane()
{
    auto const next = std::ranges::find_if(
        entries_, [](Entry const& entry) { return entry.state != State::open; });
    if (next == entries_.end() || next->state == State::opening || main_.is_pooled() ||
        !main_.access_at_start().sees_locks || time_since_boot() < next->next_attempt) {
        return;
    }
    if (next->lane == nullptr) {
        auto const index = static_cast<std::size_t>(next - entries_.begin());
        next->lane = extra_lanes_.emplace_back(std::make_unique<ExtraLane>(*this, index)).get();
    }
    next->state = State::opening;
    next->was_used = true;
    next->lane->ping();
}

void LanePool::finish(BatchingStore::Requests requests)
{
    LockGuard const guard(lock_);
    for (BatchingStore::Request const& request : requests) {
        if (request.route != BatchingStore::no_route) {
            Route& route = routes_[request.route];
            --route.pending;
            --entries_[route.lane].pending;
        }
    }
}

std::vector<Lane*> LanePool::lanes()
{
    LockGuard const guard(lock_);
    std::vector<Lane*> all{&main_};
    for (auto const& lane : extra_lanes_) {
        all.push_back(lane.get());
    }
    return all;
}

// Marks an extra lane as closed if it has been idle for too long. Returns false if it is closed.
bool LanePool::try_keep_open(std::size_t index)
{
    Duration const now = time_since_boot();
    LockGuard const guard(lock_);
    Entry& entry = entries_[index];
    if (std::exchange(entry.was_used, false)) {
        entry.last_use = now;
    }
    if (entry.pending == 0 && now - entry.last_use >= max_idle_time) {
        entry.state = State::closed;
    }
    return entry.state != State::closed;
}

void LanePool::set_state(std::size_t index, State state, Duration pause)
{
    LockGuard const guard(lock_);
    entries_[index].state = state;
    if (state == State::closed) {
        entries_[index].next_attempt = time_since_boot() + pause;
    }
}

} // namespace janus::detail
