#pragma once
// WorkerLane is the lane to one worker of Citus. A worker would forward a statement for a shard
// that it lacks, and a forwarded commit can report success before the standby has it. Each
// transaction therefore ends with a check that fails unless all of its shards are on this worker.

#include <optional>

#include "postgresql/citus/shard_router.hpp"

namespace janus::detail {

class WorkerLane final : public Lane {
public:
    WorkerLane(LaneContext& context, ShardRouter& router, std::uint64_t group,
               std::shared_ptr<SessionGroup> sessions);

    /// Returns `RowServer::interruptions`. Any thread may call it.
    std::uint64_t interruptions() const { return server_->interruptions; }
    SessionGroup& sessions() const { return *server_->group; }
    /// Returns why the first attempt to open a session has failed. Call it after that attempt.
    std::optional<PostgresError> first_error() const { return first_error_; }

private:
    bool wants_session() override;
    void on_opened() override { check_server(); }
    void on_reopened() override { has_tried_ = true; }
    PostgresError explain(PostgresError const& error) override;
    void check_periodically() override;
    Tables own_tables() override;
    Tables tables_of(Request const& request) override;
    bool provide_table(std::string const& type, bool is_needed) override;
    Requests admit(Requests requests) override;
    void run_transaction(Requests requests, StoredKeys const& keys, Locks locks) override;
    void run_in_snapshot(Requests requests, StoredKeys const& keys) override;
    void recover(Requests requests, StoredKeys const& keys, PostgresError const& error,
                 Locks locks) override;
    void wait_for_standbys() override;

    void check_server();
    ShardMap::Shard const& first_own_shard() const;
    std::set<std::uint64_t> find_dead_owners(Requests requests, StoredKeys const& keys);
    void mark_dead_candidates(Requests requests);
    void queue_wait_for_standby(Requests requests);
    void queue_placement_check(std::set<std::uint64_t> const& shard_ids);

    ShardRouter& router_;
    std::uint64_t const group_;
    std::shared_ptr<ShardMap const> map_; // as of the present batch
    bool has_standby_ = false;
    bool has_tried_ = false;
    std::optional<PostgresError> first_error_;
};

} // namespace janus::detail
