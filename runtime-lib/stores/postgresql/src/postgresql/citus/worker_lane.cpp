#include "postgresql/citus/worker_lane.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "postgresql/citus/citus_schema.hpp"
#include "postgresql/statements.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

namespace {

// Plain SQL has no statement that fails a transaction, so this one takes the logarithm of zero. The
// writes before it have locked their shards against a move.
constexpr char const* placement_check_sql = R"(
    SELECT ln((count(*) = cardinality($1::int8[]))::int) FROM pg_dist_placement
    WHERE shardid = ANY ($1) AND groupid = $2::int8)";
constexpr std::string_view failed_placement_check = "2201E";

Tables tables_of_shard(ShardMap const& map, std::size_t shard)
{
    return Tables::of_bucket(map.shards[shard].bucket);
}

} // namespace

WorkerLane::WorkerLane(LaneContext& context, ShardRouter& router, std::uint64_t group,
                       std::shared_ptr<SessionGroup> sessions)
    : Lane(context, std::make_shared<RowServer>(std::move(sessions), context),
           BatchQueue::Order::route),
      router_(router), group_(group)
{}

bool WorkerLane::wants_session()
{
    map_ = router_.map();
    return map_->workers.contains(group_);
}

PostgresError WorkerLane::explain(PostgresError const& error)
{
    auto const address = map_->workers.find(group_);
    std::string const worker =
        address == map_->workers.end()
            ? "a former worker: "
            : fmt::format("the worker {}:{}: ", address->second.host, address->second.port);
    bool const is_silent =
        error.may_have_committed() && error.kind() != PostgresError::Kind::warned;
    PostgresError const explained =
        is_silent ? PostgresError(worker + error.what(), error.kind(),
                                  "Check that it runs, and that this machine can log in to it at "
                                  "its address in pg_dist_node.")
                  : error.as(error.kind(), worker);
    if (!has_tried_) {
        first_error_ = explained;
    }
    return explained;
}

void WorkerLane::check_server()
{
    has_standby_ = verify_citus_server(session_, group_, &map_->coordinator);
}

void WorkerLane::check_periodically()
{
    check_server();
    check_watch();
}

ShardMap::Shard const& WorkerLane::first_own_shard() const
{
    auto const own = std::ranges::find(map_->shards, group_, &ShardMap::Shard::group);
    if (own == map_->shards.end()) {
        throw PostgresError("its shards have moved away", PostgresError::Kind::refused);
    }
    return *own;
}

Tables WorkerLane::own_tables()
{
    return Tables::of_bucket(first_own_shard().bucket);
}

// A ping has no row, and no statement.
Tables WorkerLane::tables_of(Request const& request)
{
    return request.route == BatchingStore::no_route ? Tables::all_buckets()
                                                    : tables_of_shard(*map_, request.route);
}

Lane::Requests WorkerLane::admit(Requests requests)
{
    map_ = router_.map();
    return router_.take_back_moved(requests);
}

// Only the coordinator can create a table, and tell a new type from one whose table is missing. A
// worker learns of a new table a little later than the coordinator.
bool WorkerLane::provide_table(std::string const& type, bool is_needed)
{
    if (has_type_table(session_.server(), type)) {
        return true;
    }
    if (!router_.coordinator().find_table_of(type)) {
        if (!is_needed) {
            return false;
        }
        router_.table_creator().request(type);
    }
    throw PostgresError("the table of a type is being created", PostgresError::Kind::locked);
}

// Without BEGIN, Citus would commit a forwarded write at once.
void WorkerLane::run_transaction(Requests requests, StoredKeys const& keys, Locks locks)
try {
    std::set<std::uint64_t> dead_owners = find_dead_owners(requests, keys);
    Batch batch = begin_batch(requests, keys, locks, "BEGIN");
    batch.set_dead_owners(std::move(dead_owners));
    std::set<std::uint64_t> shard_ids;
    for_each_group(requests, [&](Tables tables, Requests group) {
        batch.add(tables, group);
        if (group[0].route != BatchingStore::no_route) {
            shard_ids.insert(map_->shards[group[0].route].id);
        }
    });
    queue_wait_for_standby(requests);
    queue_placement_check(shard_ids);
    session_.server().queue("COMMIT");
    batch.run();
    mark_dead_candidates(requests);
} catch (PostgresError const& error) {
    // Citus also reports a lost connection to another server as an internal error.
    throw error.sqlstate() == "XX000" ? error.as(PostgresError::Kind::disconnected) : error;
}

// The worker's own copy of the map is part of the snapshot, and so it shows no move.
void WorkerLane::run_in_snapshot(Requests requests, StoredKeys const& keys)
{
    if (std::ranges::count(requests, BatchingStore::no_route, &Request::route) ==
        std::ssize(requests)) {
        return Lane::run_in_snapshot(requests, keys); // the coordinator may be pausing writes
    }
    Lane::run_in_snapshot(requests, keys);
    router_.coordinator().require_unmoved(router_.map_of_snapshot());
}

// A commit whose wait for the standby was cut short is visible to all nodes. If a node took over a
// grain because of it, nothing would tell that node when a failover undoes it. A batch that reads
// rows therefore writes too, so that it ends only when the standby has all that it has seen.
void WorkerLane::queue_wait_for_standby(Requests requests)
{
    auto const read =
        std::ranges::find_if(requests, [](Request const& one) { return one.loaded != nullptr; });
    if (has_standby_ && read != requests.end() &&
        sessions().schema_changes == SchemaChanges::allowed) {
        queue_empty_write(tables_of(*read));
    }
}

void WorkerLane::queue_placement_check(std::set<std::uint64_t> const& shard_ids)
{
    Pipeline::Array ids;
    for (std::uint64_t const id : shard_ids) {
        ids.add(id);
    }
    session_.server().queue(placement_check_sql, {ids, group_});
}

// Advisory locks are local to a server, so only the coordinator knows which processes are alive.
std::set<std::uint64_t> WorkerLane::find_dead_owners(Requests requests, StoredKeys const& keys)
{
    std::set<std::uint64_t> owners;
    bool has_loads = false;
    for_each_group(requests, [&](Tables tables, Requests group) {
        std::map<std::string_view, std::vector<Request*>> loads; // by type
        for (Request& request : group) {
            if (request.call == BatchingStore::Call::load) {
                loads[request.write.key.type].push_back(&request);
            } else if (request.only_if_owner_dead) {
                owners.insert(request.from);
            } else if (request.purge != nullptr && request.purge->edit.only_if_owner_dead) {
                owners.insert(request.purge->edit.row.owner);
            }
        }
        for (auto const& [type, of_type] : loads) {
            KeyArrays const rows(keys, of_type);
            queue_statement(session_.server(), types_.narrow(tables, type), "owners",
                            {rows.types, rows.keys});
            has_loads = true;
        }
    });
    if (has_loads) {
        for (Pipeline::Rows const& found : session_.server().run()) {
            for (int row = 0; row < found.count(); ++row) {
                owners.insert(found.number(0, row));
            }
        }
    }
    owners.erase(owner());
    return router_.coordinator().find_dead(owners);
}

void WorkerLane::mark_dead_candidates(Requests requests)
try {
    std::vector<PurgeCandidate*> candidates;
    std::set<std::uint64_t> owners;
    for (Request const& request : requests) {
        if (request.call == BatchingStore::Call::candidates) {
            for (PurgeCandidate& candidate : request.purge->found) {
                candidates.push_back(&candidate);
                owners.insert(candidate.owner);
            }
        }
    }
    std::set<std::uint64_t> const dead = router_.coordinator().find_dead(owners);
    for (PurgeCandidate* const candidate : candidates) {
        candidate->is_owner_alive = !dead.contains(candidate->owner);
    }
} catch (PostgresError const&) { // the batch has been committed, and the owners count as alive
}

void WorkerLane::recover(Requests requests, StoredKeys const& keys, PostgresError const& error,
                         Locks locks)
{
    if (session_.server().is_in_transaction()) {
        session_.server().queue("ROLLBACK");
        session_.server().run();
    }
    bool const is_misplaced = error.sqlstate() == failed_placement_check;
    bool const is_locked = error.kind() == PostgresError::Kind::locked; // perhaps by a move
    if (is_misplaced || (is_locked && locks == Locks::unexpected)) {
        std::shared_ptr<ShardMap const> const used = map_;
        router_.refresh();
        if (router_.map()->shards != used->shards) {
            return execute(requests, locks);
        }
    }
    if ((is_misplaced || is_locked) &&
        std::ranges::count(requests, requests[0].route, &Request::route) != std::ssize(requests)) {
        return for_each_group(requests,
                              [this](Tables, Requests group) { execute(group, Locks::expected); });
    }
    if (is_misplaced) { // the worker has not yet learnt of a move
        return locked_.hold_all(requests);
    }
    Lane::recover(requests, keys, error, locks);
}

void WorkerLane::wait_for_standbys()
{
    std::uint64_t const shard_id = first_own_shard().id;
    session_.server().queue("BEGIN");
    queue_empty_write(own_tables());
    queue_placement_check({shard_id});
    session_.server().queue("COMMIT");
    session_.server().commit();
}

} // namespace janus::detail
