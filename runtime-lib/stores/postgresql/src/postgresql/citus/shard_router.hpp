#pragma once
// ShardRouter passes each request to the lane of the worker that has its shard. When a shard moves,
// the former lane gives its requests back, and newer requests wait until it has none left, so that
// the requests for a key keep their order. Any thread may use it.

#include <map>
#include <memory>
#include <vector>

#include "postgresql/citus/coordinator.hpp"
#include "postgresql/lanes/lane.hpp"

namespace janus::detail {

class WorkerLane;

class ShardRouter final : public LaneRouter {
public:
    using Request = BatchingStore::Request;
    using Requests = BatchingStore::Requests;

    /// Reads the map, but connects to no worker yet. Throws PostgresError.
    ShardRouter(LaneContext& context, Lane& main, std::shared_ptr<SessionGroup> const& group);
    ~ShardRouter() override;

    /// Makes one attempt to connect to each worker, and begins to follow the map. Returns a warning
    /// for each worker that cannot be reached. Throws StoreError if a worker is not fit for use,
    /// unless the store is only being read. The requests for such a worker then fail.
    std::vector<std::string> connect();
    /// Returns why `connect` has found workers not fit for use.
    std::vector<std::string> const& refusals() const { return refusals_; }
    /// Ends the threads that follow the map and create tables.
    void stop_threads();
    /// Makes the sessions to the workers write their warnings to `log`.
    void set_log(Log& log);

    /// A listing without a `route` covers the catalog and all shards.
    void submit(Request&& request) override;
    void finish(Requests requests) override;
    std::vector<Lane*> lanes() override;
    std::size_t shard_count() const { return shards_.size(); }
    /// Implements `Store::interruptions`. A move to another worker counts too.
    std::uint64_t interruptions(std::size_t shard);

    // -- for the lanes

    Coordinator& coordinator() { return coordinator_; }
    TableCreator& table_creator() { return table_creator_; }
    /// Returns the latest map.
    std::shared_ptr<ShardMap const> map();
    /// Reads the map again, and begins to follow the moves in it. Throws PostgresError.
    void refresh();
    /// Takes the requests whose shards have moved, and returns the others.
    Requests take_back_moved(Requests requests);

private:
    struct Shard {
        WorkerLane* lane = nullptr;
        std::size_t pending = 0; // the requests that the lane has
        bool is_moving = false;
        std::vector<Request> taken_back = {};
        std::vector<Request> arrived_during_move = {};
    };

    void follow(ShardMap map);
    void end_move_if_idle(std::size_t index);
    std::vector<StoreFailure> ping_all();

    LaneContext& context_;
    Lane& main_;
    Coordinator coordinator_;
    std::vector<std::string> refusals_;
    Lock refresh_lock_; // keeps an older map from replacing a newer one
    Lock lock_;
    std::shared_ptr<ShardMap const> map_;
    std::vector<Shard> shards_;
    std::map<std::uint64_t, std::unique_ptr<WorkerLane>> workers_; // by group
    TableCreator table_creator_;
    AlarmThread refresh_alarm_;
};

} // namespace janus::detail
