#include "postgresql/citus/shard_router.hpp"

#include <future>

#include <fmt/format.h>

#include "postgresql/citus/merged_listing.hpp"
#include "postgresql/citus/worker_lane.hpp"
#include "store/hashes.hpp"
#include "store/runtime_rows.hpp"

namespace janus::detail {

namespace {

// A lane notices a move by itself. Only the map shows the failover of a worker that is silent.
constexpr Duration map_refresh_interval = seconds(1);

} // namespace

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

void ShardRouter::begin_snapshot()
{
    refresh_alarm_.stop();
    refresh();
    std::vector<StoreFailure> failures = ping_all(); // opens the sessions before writes must wait
    if (failures.empty()) {
        snapshot_map_ = *map();
        coordinator_.pause_writes([&] {
            context_.wants_snapshot = true;
            failures = ping_all();
        });
    }
    if (!failures.empty()) {
        throw StoreError(failures[0].text);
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
