#pragma once
// DatabaseWatch notices that a server has lost what this process has committed. The process raises
// a counter of its own in `janus_processes`, and a restore or a failover takes that counter back
// together with the rows. See docs/internals/restores.md. All lanes to a server share one watch.
// Any thread may use it.

#include <atomic>
#include <set>
#include <string>

#include "postgresql/connection/session.hpp"
#include "postgresql/tables.hpp"
#include "seams/node_clock.hpp"

namespace janus::detail {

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
