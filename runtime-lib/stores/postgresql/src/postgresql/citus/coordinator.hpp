#pragma once
// What a process asks of the coordinator of Citus: where the shards are, and new tables.

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "postgresql/connection/session.hpp"
#include "seams/threads.hpp"

namespace janus::detail {

/// Says where the store's shards are.
struct ShardMap {
    struct Shard {
        std::uint64_t bucket = 0;    ///< The value of the column `bucket` in its rows.
        std::uint64_t id = 0;        ///< The number that Citus has given the shard.
        std::uint64_t group = 0;     ///< The worker that has it.
        std::uint64_t placed_by = 0; ///< The transaction that has put it there.

        friend bool operator==(Shard const&, Shard const&) = default;
    };

    std::vector<Shard> shards;                 ///< In the order of `shard_of`.
    std::map<std::uint64_t, Endpoint> workers; ///< By group; only those that have shards.
    Endpoint coordinator;                      ///< Its address in its own metadata.
};

/// Coordinator asks the coordinator of Citus what the workers cannot know. It has a session of its
/// own, so that a lane to a worker need not wait in the queue of another lane. Any thread may use
/// it, and its methods block.
class Coordinator {
public:
    explicit Coordinator(std::shared_ptr<SessionGroup> group);

    /// Reads where the shards are. This and the next four methods throw PostgresError of the kind
    /// `refused`, so that a lane does not take the error for one of its own transaction.
    ShardMap read_map();
    /// Returns those of the processes whose advisory locks are free.
    std::set<std::uint64_t> find_dead(std::set<std::uint64_t> const& owners);
    /// Calls `find_type_table`.
    bool find_table_of(std::string_view type);
    /// Calls `take_snapshots` while no worker has a write in progress.
    /// The function must be quick, because all writes wait for it.
    void pause_writes(std::function<void()> const& take_snapshots);
    /// Throws if a shard has moved since `map` was read.
    void require_unmoved(ShardMap const& map);

    /// Returns a group for the sessions to one worker.
    std::shared_ptr<SessionGroup> make_worker_group(Endpoint const& worker) const;

private:
    template <class Use> auto with_session(Use use);

    std::shared_ptr<SessionGroup> const group_;
    Lock lock_;
    Session session_;
};

/// TableCreator creates the tables of new types on Citus. That involves every worker and can take
/// seconds, so it has a thread and a temporary session of its own, and no lane waits for it. Any
/// thread may use it.
class TableCreator {
public:
    /// `group` leads to the coordinator. `on_created` is called after each new table.
    TableCreator(std::shared_ptr<SessionGroup> group, std::function<void()> on_created);

    /// Asks the thread to create the type's table. If the last attempt has failed, it throws that
    /// attempt's PostgresError instead, with the kind `refused`, and the next call starts another
    /// attempt.
    void request(std::string const& type);
    /// Ends the thread, without waiting for the server.
    void stop();

private:
    void create_wanted();
    std::optional<std::string> next_wanted();

    std::shared_ptr<SessionGroup> const group_;
    std::function<void()> const on_created_;
    std::atomic<bool> is_stopping_{false};
    Lock lock_;
    std::set<std::string> wanted_; // includes the type whose table is being created
    std::map<std::string, PostgresError> failures_;
    AlarmThread thread_{[] { return time_since_boot().nanoseconds(); },
                        [this] { create_wanted(); }};
};

} // namespace janus::detail
