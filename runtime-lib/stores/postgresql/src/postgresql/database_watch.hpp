#pragma once
// What a process checks of its server once a second: that the server is still the primary, that it
// has lost no commit, and what its clock shows.

#include <atomic>
#include <set>
#include <string>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/connection/session.hpp"
#include "postgresql/schema.hpp"
#include "seams/node_clock.hpp"
#include "store/batching_store.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

/// An expression that yields the server's time in microseconds since 1970.
inline constexpr char const* server_time_sql =
    "(date_part('epoch', clock_timestamp()) * 1000000)::bigint";

/// Returns the reading for a value of `server_time_sql` that has just arrived.
inline ClockReading clock_reading_of(std::uint64_t value, Duration asked_at)
{
    return {asked_at, Timestamp::from_microseconds(static_cast<std::int64_t>(value)),
            time_since_boot()};
}

/// Reads the server's clock in a round trip of its own, for the comparison that NodeClock makes.
/// Throws PostgresError.
inline ClockReading read_server_clock(Pipeline& server)
{
    Duration const asked_at = time_since_boot();
    server.queue((std::string("SELECT ") + server_time_sql).c_str());
    return clock_reading_of(server.run().back().number(0), asked_at);
}

/// A former primary can still be read, but it can commit nothing once its synchronous standby has
/// been promoted. A process without the heartbeats of a cluster therefore commits something before
/// it trusts a query or a listing. See docs/internals/queries.md.
class PrimaryProof {
public:
    /// Finds out whether the commits of the open session wait for a standby. Throws PostgresError.
    void check_standbys(Session& session);
    /// Returns whether a commit proves anything, as of the last check. Any thread may call it.
    bool is_possible() const { return has_synchronous_standby_; }
    /// Returns whether one of the requests lists grains.
    static bool is_wanted_by(BatchingStore::Requests requests);
    /// Queues one statement that makes its transaction wait for the standby.
    static void queue(Pipeline& server, bool has_buckets);

private:
    std::atomic<bool> has_synchronous_standby_{false};
};

/// DatabaseWatch notices that a server has lost what this process has committed. The process raises
/// a counter of its own in `janus_processes`, and a restore or a failover takes that counter back
/// together with the rows. See docs/internals/restores.md. All lanes to a server share one watch.
/// Any thread may use it.
class DatabaseWatch {
public:
    /// `store` names the store in the log, and `process` is a random number for this process.
    DatabaseWatch(std::string store, SessionGroup& group, std::uint64_t process)
        : store_(std::move(store)), group_(group), process_(process)
    {}

    /// Compares and raises the counter in `tables`. Call it once a second, and before a new session
    /// runs any request. It ends the process if the store was restored. After a failover that may
    /// have lost commits, it sets `SessionGroup::lossy_timeline` if `can_rejoin`, and otherwise
    /// ends the process too. Throws PostgresError.
    void check(Session& session, Tables const& tables, Log& log, bool can_rejoin);
    /// Ends the process if the table of its counter was dropped. Throws PostgresError.
    void require_table(Pipeline& server, Log& log);
    /// Queues the deletion of the counter, for a process that ends.
    void queue_removal(Pipeline& server);
    /// Makes each check pass the server's time to `clock`.
    void report_time_to(NodeClock& clock) { clock_ = &clock; }

private:
    bool try_raise(Session& session);
    void on_lossy_failover(std::uint64_t timeline, Log& log, bool can_rejoin);

    std::string const store_;
    SessionGroup& group_;
    std::uint64_t const process_;
    std::atomic<NodeClock*> clock_{nullptr};
    Lock lock_;
    Tables tables_ = Tables::plain(); // where the counter is
    std::uint64_t count_ = 0;         // the last committed value, or 0 if the row may not exist
    std::uint64_t timeline_ = 0;      // as of the last check
    bool has_synchronous_standby_ = false; // as of the last check
    std::set<std::uint64_t> seen_timelines_;
};

/// Returns whether an operator has recovered the server to a point in time since it was started, as
/// opposed to promoting a standby. Returns false if the server does not say. Throws PostgresError.
bool is_recovered_to_target(Pipeline& server);

} // namespace janus::detail
