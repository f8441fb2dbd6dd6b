#include "postgresql/lanes/lane_pool.hpp"

#include <algorithm>

#include "store/hashes.hpp"

namespace janus::detail {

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
