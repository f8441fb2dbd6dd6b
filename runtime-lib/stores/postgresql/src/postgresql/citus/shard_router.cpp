// Routes requests to the workers of Citus. MergedListing combines the listings of several shards,
// WorkerLane runs the batches for one worker, and ShardRouter assigns the shards to those lanes.
#include "postgresql/citus/shard_router.hpp"

#include <algorithm>
#include <future>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "postgresql/citus/citus_schema.hpp"
#include "postgresql/statements.hpp"
#include "store/batching_store.hpp"
#include "store/hashes.hpp"
#include "store/runtime_rows.hpp"

namespace janus::detail {

namespace {

using Request = BatchingStore::Request;

// A lane notices a move by itself. Only the map shows the failover of a worker that is silent.
constexpr Duration map_refresh_interval = seconds(1);

// Plain SQL has no statement that fails a transaction, so this one takes the logarithm of zero. The
// writes before it have locked their shards against a move.
constexpr char const* placement_check_sql = R"(
    SELECT ln((count(*) = cardinality($1::int8[]))::int) FROM pg_dist_placement
    WHERE shardid = ANY ($1) AND groupid = $2::int8)";
constexpr std::string_view failed_placement_check = "2201E"; // the SQLSTATE of that logarithm

Tables tables_of_shard(ShardMap const& map, std::size_t shard)
{
    return Tables::of_bucket(map.shards[shard].bucket);
}

// -- listings over several shards

// A listing of a store with buckets asks each shard, and merges the results.
class MergedListing {
public:
    MergedListing(Request original, std::size_t parts)
        : original_(std::move(original)), missing_parts_(parts)
    {}

    Request const& original() const { return original_; }

    void add(ListResult part, BatchingStore::PurgeCall* purge)
    {
        if (missing_parts_ == 0) {
            return; // an earlier part has failed
        }
        if (part.status != StoreStatus::done) {
            missing_parts_ = 0;
            return original_.listed(std::move(part));
        }
        if (purge != nullptr) {
            original_.purge->has_retired_tables |= purge->has_retired_tables;
            add_candidates(std::move(purge->found));
        } else {
            add_keys(std::move(part));
        }
        if (--missing_parts_ == 0) {
            original_.listed(std::move(merged_));
        }
    }

private:
    void add_candidates(std::vector<PurgeCandidate> part)
    {
        std::vector<PurgeCandidate>& all = original_.purge->found;
        auto const middle = all.insert(all.end(), std::make_move_iterator(part.begin()),
                                       std::make_move_iterator(part.end()));
        std::ranges::inplace_merge(all, middle, {}, &PurgeCandidate::position);
        all.resize(std::min(all.size(), original_.purge->query.limit));
    }

    void add_keys(ListResult part)
    {
        ListResult earlier = std::exchange(merged_, {StoreStatus::done});
        std::size_t in_earlier = 0;
        std::size_t in_part = 0;
        auto const is_part_first = [&] {
            if (in_earlier == earlier.keys.size() || in_part == part.keys.size()) {
                return in_earlier == earlier.keys.size();
            }
            return original_.call == BatchingStore::Call::due
                       ? part.times[in_part].next_reminder < earlier.times[in_earlier].next_reminder
                       : part.keys[in_part] < earlier.keys[in_earlier];
        };
        while (merged_.keys.size() <
               std::min<std::size_t>(original_.limit, earlier.keys.size() + part.keys.size())) {
            bool const takes_part = is_part_first();
            ListResult& source = takes_part ? part : earlier;
            std::size_t const at = (takes_part ? in_part : in_earlier)++;
            merged_.keys.push_back(std::move(source.keys[at]));
            merged_.revisions.push_back(source.revisions[at]);
            merged_.times.push_back(source.times[at]);
            merged_.last_due = source.times[at].next_reminder.millis();
        }
    }

    Request original_;
    std::size_t missing_parts_;
    ListResult merged_{StoreStatus::done};
};

// Returns `count` copies of a listing. Once all of them have results, the original gets the first
// rows of all, or the first failure. Their callbacks must not run at the same time.
std::vector<Request> split_listing(Request listing, std::size_t count)
{
    auto const merged = std::make_shared<MergedListing>(std::move(listing), count);
    std::vector<Request> parts(count, merged->original());
    for (Request& part : parts) {
        if (part.purge != nullptr) {
            part.purge = std::make_shared<BatchingStore::PurgeCall>(*part.purge);
        }
        part.listed = [merged, purge = part.purge](ListResult result) {
            merged->add(std::move(result), purge.get());
        };
    }
    return parts;
}

} // namespace

// -- the lane to a worker

// WorkerLane is the lane to one worker of Citus. A worker would forward a statement for a shard
// that it lacks, and a forwarded commit can report success before the standby has it. Each
// transaction therefore ends with a check that fails unless all of its shards are on this worker.
class WorkerLane final : public Lane {
public:
    WorkerLane(LaneContext& context, ShardRouter& router, std::uint64_t group,
               std::shared_ptr<SessionGroup> sessions)
        : Lane(context, std::make_shared<RowServer>(std::move(sessions), context),
               BatchQueue::Order::route),
          router_(router), group_(group)
    {}

    // Returns `RowServer::interruptions`. Any thread may call it.
    std::uint64_t interruptions() const { return server_->interruptions; }
    SessionGroup& sessions() const { return *server_->group; }
    // Returns why the first attempt to open a session has failed. Call it after that attempt.
    std::optional<PostgresError> first_error() const { return first_error_; }

private:
    bool update_demand() override
    {
        map_ = router_.map();
        return map_->workers.contains(group_);
    }

    void on_opened() override { check_server(); }
    void on_reopened() override { has_tried_ = true; }

    PostgresError explain(PostgresError const& error) override
    {
        auto const address = map_->workers.find(group_);
        std::string const worker =
            address == map_->workers.end()
                ? "a former worker: "
                : fmt::format("the worker {}:{}: ", address->second.host, address->second.port);
        bool const is_silent =
            error.may_have_committed() && error.kind() != PostgresError::Kind::warned;
        PostgresError const explained =
            is_silent
                ? PostgresError(worker + error.what(), error.kind(),
                                "Check that it runs, and that this machine can log in to it at "
                                "its address in pg_dist_node.")
                : error.as(error.kind(), worker);
        if (!has_tried_) {
            first_error_ = explained;
        }
        return explained;
    }

    void check_periodically() override
    {
        check_server();
        check_watch();
    }

    Tables own_tables() override { return Tables::of_bucket(first_own_shard().bucket); }

    // A ping has no row, and no statement.
    Tables tables_of(Request const& request) override
    {
        return request.route == BatchingStore::no_route ? Tables::all_buckets()
                                                        : tables_of_shard(*map_, request.route);
    }

    // Only the coordinator can create a table, and tell a new type from one whose table is missing.
    // A worker learns of a new table a little later than the coordinator.
    bool provide_table(std::string const& type, bool is_needed) override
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

    Requests admit(Requests requests) override
    {
        map_ = router_.map();
        return router_.take_back_moved(requests);
    }

    // Without BEGIN, Citus would commit a forwarded write at once.
    void run_transaction(Requests requests, StoredKeys const& keys, Locks locks) override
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

    void recover(Requests requests, StoredKeys const& keys, PostgresError const& error,
                 Locks locks) override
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
            std::ranges::count(requests, requests[0].route, &Request::route) !=
                std::ssize(requests)) {
            return for_each_group(
                requests, [this](Tables, Requests group) { execute(group, Locks::expected); });
        }
        if (is_misplaced) { // the worker has not yet learnt of a move
            return locked_.hold_all(requests);
        }
        Lane::recover(requests, keys, error, locks);
    }

    void wait_for_standbys() override
    {
        std::uint64_t const shard_id = first_own_shard().id;
        session_.server().queue("BEGIN");
        queue_empty_write(own_tables());
        queue_placement_check({shard_id});
        session_.server().queue("COMMIT");
        session_.server().commit();
    }

    void check_server()
    {
        has_standby_ = verify_citus_server(session_, group_, &map_->coordinator);
    }

    ShardMap::Shard const& first_own_shard() const
    {
        auto const own = std::ranges::find(map_->shards, group_, &ShardMap::Shard::group);
        if (own == map_->shards.end()) {
            throw PostgresError("its shards have moved away", PostgresError::Kind::refused);
        }
        return *own;
    }

    // Advisory locks are local to a server, so only the coordinator knows which processes are
    // alive.
    std::set<std::uint64_t> find_dead_owners(Requests requests, StoredKeys const& keys)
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

    // Asks the coordinator which owners of the listed candidates for the purge are alive.
    void mark_dead_candidates(Requests requests)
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

    // A commit whose wait for the standby was cut short is visible to all nodes. If a node took
    // over a grain because of it, nothing would tell that node when a failover undoes it. A batch
    // that reads rows therefore writes too, so that it ends only when the standby has all that it
    // has seen. A read of entries needs no wait, because its grain knows its unconfirmed commits.
    void queue_wait_for_standby(Requests requests)
    {
        auto const read = std::ranges::find_if(
            requests, [](Request const& one) { return one.loaded && !one.table; });
        if (has_standby_ && read != requests.end() &&
            sessions().schema_changes == SchemaChanges::allowed) {
            queue_empty_write(tables_of(*read));
        }
    }

    void queue_placement_check(std::set<std::uint64_t> const& shard_ids)
    {
        Pipeline::Array ids;
        for (std::uint64_t const id : shard_ids) {
            ids.add(id);
        }
        session_.server().queue(placement_check_sql, {ids, group_});
    }

    ShardRouter& router_;
    std::uint64_t const group_;
    std::shared_ptr<ShardMap const> map_; // as of the present batch
    bool has_standby_ = false;
    bool has_tried_ = false;
    std::optional<PostgresError> first_error_;
};

// -- the router

ShardRouter::ShardRouter(LaneContext& context, Lane& main,
                         std::shared_ptr<SessionGroup> const& group)
    : context_(context), main_(main), coordinator_(group),
      table_creator_(group, [this] { std::ranges::for_each(lanes(), &Lane::retry_now); }),
      refresh_alarm_([] { return time_since_boot().nanoseconds(); },
                     [this] {
                         try {
                             refresh();
                         } catch (PostgresError const&) { // the main lane reports an outage
                         }
                         refresh_alarm_.set((time_since_boot() + map_refresh_interval).millis());
                     })
{
    ShardMap map = coordinator_.read_map();
    shards_.resize(map.shards.size());
    follow(std::move(map));
}

ShardRouter::~ShardRouter() = default;

std::vector<std::string> ShardRouter::connect()
{
    ping_all();
    std::vector<std::string> warnings;
    for (auto const& [group, worker] : workers_) {
        if (std::optional<PostgresError> const error = worker->first_error()) {
            if (!error->may_have_committed() &&
                worker->sessions().schema_changes == SchemaChanges::forbidden) {
                refusals_.push_back(fmt::format("{}. {}", error->cause(), error->hint()));
            } else if (!error->may_have_committed()) {
                throw StoreError(fmt::format("cannot use store '{}': {}\n{}", context_.store.name(),
                                             error->cause(), error->hint()));
            }
            warnings.push_back(fmt::format("{}. Its grains wait until it responds. {}",
                                           error->cause(), error->hint()));
        }
    }
    refresh_alarm_.set((time_since_boot() + map_refresh_interval).millis());
    return warnings;
}

// Returns the failures. A worker that has no shards does not count.
std::vector<StoreFailure> ShardRouter::ping_all()
{
    std::vector<Lane*> used{&main_};
    {
        LockGuard const guard(lock_);
        for (auto const& [group, address] : map_->workers) {
            used.push_back(workers_.at(group).get());
        }
    }
    std::vector<std::future<ListResult>> results;
    for (Lane* const lane : used) {
        auto const promise = std::make_shared<std::promise<ListResult>>();
        results.push_back(promise->get_future());
        lane->ping([promise](ListResult result) { promise->set_value(std::move(result)); });
    }
    std::vector<StoreFailure> failures;
    for (std::future<ListResult>& future : results) {
        if (ListResult result = future.get(); result.status != StoreStatus::done) {
            failures.push_back(std::move(result.failure));
        }
    }
    return failures;
}

void ShardRouter::stop_threads()
{
    refresh_alarm_.stop();
    table_creator_.stop();
}

void ShardRouter::set_log(Log& log)
{
    LockGuard const guard(lock_);
    for (auto const& [group, worker] : workers_) {
        worker->sessions().log = &log;
    }
}

void ShardRouter::submit(Request&& request)
{
    if (request.listed && request.route == BatchingStore::no_route) {
        std::vector<Request> parts = split_listing(std::move(request), shards_.size() + 1);
        for (std::uint32_t shard = 0; shard < shards_.size(); ++shard) {
            parts[shard].route = shard;
            submit(std::move(parts[shard]));
        }
        return main_.add(std::move(parts.back()));
    }
    if (!request.listed) {
        if (is_catalog_type(request.write.key.type)) {
            return main_.add(std::move(request));
        }
        request.route = static_cast<std::uint32_t>(shard_of_row(request.write.key, shards_.size()));
    }
    LockGuard const guard(lock_);
    Shard& shard = shards_[request.route];
    if (shard.is_moving) {
        shard.arrived_during_move.push_back(std::move(request));
    } else {
        ++shard.pending;
        shard.lane->add(std::move(request));
    }
}

void ShardRouter::finish(Requests requests)
{
    LockGuard const guard(lock_);
    for (Request const& request : requests) {
        if (request.route != BatchingStore::no_route) {
            --shards_[request.route].pending;
            end_move_if_idle(request.route);
        }
    }
}

ShardRouter::Requests ShardRouter::take_back_moved(Requests requests)
{
    LockGuard const guard(lock_);
    std::size_t kept = 0;
    for (Request& request : requests) {
        std::uint32_t const index = request.route;
        if (index != BatchingStore::no_route && shards_[index].is_moving) {
            shards_[index].taken_back.push_back(std::exchange(request, {request.call, {}}));
            --shards_[index].pending;
            end_move_if_idle(index);
        } else if (Request& place = requests[kept++]; &place != &request) {
            std::swap(place, request);
        }
    }
    return requests.first(kept);
}

// The caller holds the lock.
void ShardRouter::end_move_if_idle(std::size_t index)
{
    Shard& shard = shards_[index];
    if (!shard.is_moving || shard.pending != 0) {
        return;
    }
    Shard moved = std::exchange(shard, {workers_.at(map_->shards[index].group).get()});
    for (std::vector<Request>* const requests : {&moved.taken_back, &moved.arrived_during_move}) {
        for (Request& request : *requests) {
            ++shard.pending;
            shard.lane->add(std::move(request));
        }
    }
}

// The upper half is the worker's group, so that the number also changes when the shard moves.
std::uint64_t ShardRouter::interruptions(std::size_t shard)
{
    LockGuard const guard(lock_);
    std::uint64_t const group = map_->shards[shard].group;
    return (group << 32) + workers_.at(group)->interruptions();
}

std::vector<Lane*> ShardRouter::lanes()
{
    LockGuard const guard(lock_);
    std::vector<Lane*> all{&main_};
    for (auto const& [group, worker] : workers_) {
        all.push_back(worker.get());
    }
    return all;
}

std::shared_ptr<ShardMap const> ShardRouter::map()
{
    LockGuard const guard(lock_);
    return map_;
}

void ShardRouter::refresh()
{
    LockGuard const guard(refresh_lock_);
    ShardMap map = coordinator_.read_map();
    if (map.shards.size() != shards_.size()) {
        throw PostgresError("its tables were created again", PostgresError::Kind::refused,
                            "Restart the program.");
    }
    follow(std::move(map));
}

// Adopts a new map: adds a lane for each new worker, and begins the move of each shard whose worker
// has changed.
void ShardRouter::follow(ShardMap map)
{
    LockGuard const guard(lock_);
    map_ = std::make_shared<ShardMap const>(std::move(map));
    for (auto const& [group, address] : map_->workers) {
        std::unique_ptr<WorkerLane>& worker = workers_[group];
        if (worker == nullptr) {
            worker = std::make_unique<WorkerLane>(context_, *this, group,
                                                  coordinator_.make_worker_group(address));
        }
        worker->sessions().finder.pin_to(address);
    }
    for (std::size_t index = 0; index < shards_.size(); ++index) {
        shards_[index].is_moving |=
            shards_[index].lane != workers_[map_->shards[index].group].get();
        end_move_if_idle(index);
    }
}

} // namespace janus::detail
