#pragma once
// Session is a verified connection to the primary: it never waits long for another client, its
// commits are durable, and it sees every warning. It can be opened again after it was closed. Not
// thread-safe.

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include <janus/seams.hpp>

#include "postgresql/connection/coordinator_proof.hpp"
#include "postgresql/connection/primary_finder.hpp"
#include "postgresql/connection/search_path.hpp"
#include "postgresql/connection/server_access.hpp"
#include "postgresql/lock_holders.hpp"

namespace janus::detail {

/// Says whether a store may create and alter its tables.
enum class SchemaChanges : std::uint8_t { allowed, forbidden };

/// Holds what the sessions of one store share. Any thread may use it.
class SessionGroup {
public:
    explicit SessionGroup(std::string url, SchemaChanges changes = SchemaChanges::allowed)
        : finder(std::move(url)), schema_changes(changes)
    {}

    /// Records why the session for rows cannot be opened, or an empty string once it is open.
    void set_rows_failure(std::string failure);
    std::string rows_failure();
    /// Writes a warning that names the store, if there is a log.
    void warn(std::string const& line) const;

    PrimaryFinder finder;
    SchemaChanges const schema_changes;
    /// The first session sets this before any other session exists.
    std::optional<SearchPath> search_path;
    /// Is true for a store on Citus. The first session sets this too.
    bool has_buckets = false;
    /// See `StoreEngine::open_for_restore`. It is set before the first session exists.
    bool is_for_restore = false;
    /// Is empty for the sessions to a worker of Citus.
    std::optional<CoordinatorProof> coordinator_proof{std::in_place};
    std::atomic<Log*> log{nullptr};
    std::atomic<bool> rows_wait_for_standby{false}; ///< `Session::waits_for_standby` for rows.
    /// The last timeline that a failover may have begun without some commits. See DatabaseWatch.
    std::atomic<std::uint64_t> lossy_timeline{0};

private:
    Lock lock_;
    std::string rows_failure_;
};

class Session {
public:
    /// Makes a closed session that gives up on a server which is silent for `max_silence`.
    Session(std::shared_ptr<SessionGroup> group, Duration max_silence)
        : group_(std::move(group)), max_silence_(max_silence)
    {}

    /// Connects to the primary. Throws PostgresError, also if the server can lose commits.
    void open();
    /// Queues statements that terminate the session which holds the advisory lock `number`, so
    /// that none of its writes can still succeed, and then take the lock. Without the right to
    /// terminate it, the statements fail until the server has ended that session.
    void queue_takeover(std::uint64_t number);
    /// Works like `queue_takeover`, but only waits until the lock is free.
    void queue_eviction(std::uint64_t number);
    /// Sets what a session needs for distributed tables, and refuses a copy of the coordinator.
    /// `open` calls it if the store has buckets.
    void plan_for_buckets();
    /// Takes the connection of another session of the same group, which is then closed.
    void take_over(Session& other);
    void close() { primary_.reset(); }
    /// Closes the session after `error`, and returns the error with all that is known about its
    /// cause. If the host seems to have lost its role, the next `open` prefers another host.
    PostgresError close_after(PostgresError const& error);

    bool is_open() const { return primary_.has_value(); }
    /// Returns false if the session is closed, or if the store has found a primary on another
    /// timeline since it was opened.
    bool is_usable() const { return primary_ && !is_superseded(); }
    /// Returns the connection of an open session.
    Pipeline& server();
    /// Returns the timeline of an open session.
    std::uint64_t timeline() const { return primary_.value().timeline; }
    /// Returns whether commits wait for the synchronous standbys, if the server has any.
    bool waits_for_standby() const { return waits_for_standby_; }
    /// Asks the server whether the commits of this session wait for a standby. Throws
    /// PostgresError.
    bool has_synchronous_standby();
    /// Asks the server whether it shows a standby of any kind. Throws PostgresError.
    bool shows_standby();
    /// Returns whether an open session passes through a pooler.
    bool is_pooled() { return primary_.value().backend != server().announced_backend(); }
    /// Returns the server's internals that an open session can use.
    ServerAccess const& access() const { return access_; }

    /// Deals with the sessions that have held locks since an earlier call at least a second ago.
    /// It terminates those of stalled nodes, and logs the others. Returns whether it has terminated
    /// any. Call it when a lock has blocked this session. Throws PostgresError.
    bool end_stalled_sessions();

private:
    bool is_superseded() const;
    void queue_termination(std::uint64_t number);

    std::shared_ptr<SessionGroup> const group_;
    Duration const max_silence_;
    std::optional<Primary> primary_;
    bool waits_for_standby_ = false;
    ServerAccess access_;
    LockHolders lock_holders_;
};

/// Queues one statement that makes the rest of the transaction fail almost at once on a lock.
void queue_minimal_lock_timeout(Pipeline& server);

} // namespace janus::detail
