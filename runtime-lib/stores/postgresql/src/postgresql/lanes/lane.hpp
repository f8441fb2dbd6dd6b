#pragma once
// A lane is one connection for rows, with its own queue and thread. It runs each batch as one
// transaction, and opens a new session when its session is lost. Subclasses add what depends on the
// lane's role. See docs/internals/postgresql.md.

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/connection/session.hpp"
#include "postgresql/database_watch.hpp"
#include "postgresql/lanes/batch.hpp"
#include "postgresql/statements.hpp"
#include "seams/threads.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

/// LockedRows holds back the requests for rows that another session has locked, so that only the
/// grains of those rows wait. Requests for one row keep their order. Not thread-safe.
class LockedRows {
public:
    using Request = BatchingStore::Request;
    using Requests = BatchingStore::Requests;

    /// Finds out which rows have made `requests` time out, takes the requests for those rows, and
    /// returns the others. It takes none if the server cannot tell, as with a row whose insertion
    /// is not yet committed, unless there is only one request. Throws PostgresError.
    Requests hold_locked(Pipeline& server, Tables tables, StoredKeys const& keys,
                         Requests requests);
    /// Takes all of the requests.
    void hold_all(Requests requests);
    /// Takes the requests for rows that already have waiting requests, and returns the others.
    Requests hold_followers(Requests requests);
    /// Returns all waiting requests in their order, and forgets them.
    std::vector<Request> take_all();

    /// Returns the `time_since_boot` at which to retry the waiting requests, if there are any.
    std::optional<Duration> next_retry() const { return next_retry_; }
    /// Delays the next retry by the regular interval. Call it when a retry has met the lock again.
    void back_off();

private:
    Requests hold_if(Requests requests, auto is_held);
    void retry_soon();

    std::vector<Request> waiting_;
    std::set<StoreKey> keys_; // of the waiting requests
    std::optional<Duration> next_retry_;
};

class Lane;

/// How long a lane waits for a silent server. A large batch may keep a slow disk busy for seconds.
inline constexpr Duration rows_timeout = seconds(10);

/// Chooses the lane for each request. Any thread may use it.
class LaneRouter {
public:
    virtual ~LaneRouter() = default;
    /// Adds the request to a lane. Requests for one key keep their order.
    virtual void submit(BatchingStore::Request&& request) = 0;
    /// Is called when requests have their results, and before their callbacks run.
    virtual void finish(BatchingStore::Requests requests) = 0;
    /// Returns all lanes, which live as long as the router.
    virtual std::vector<Lane*> lanes() = 0;
};

/// Holds what all lanes of a store share. Any thread may use it.
struct LaneContext {
    BatchingStore const& store;
    LaneRouter* router = nullptr; ///< Is set before the first request.
    std::atomic<std::uint64_t> owner{0};
    std::atomic<std::uint64_t> wanted_timeline{0};
    std::atomic<Timestamp> deleted_logical_time{Timestamp()}; ///< The highest that a read has seen.
    std::atomic<Log*> watch_log{nullptr};                     ///< Switches the DatabaseWatch on.
};

/// Holds what the lanes to one server share. Any thread may use it.
class RowServer {
public:
    RowServer(std::shared_ptr<SessionGroup> sessions, LaneContext const& context)
        : group(std::move(sessions)), watch(context.store.name(), *group, context.owner)
    {}

    /// A session is in doubt from its loss until it has certainly ended, and the standbys have all
    /// that it has committed. Each session holds an advisory lock on its number.
    void add_session_in_doubt(std::uint64_t number);
    void remove_sessions_in_doubt(std::set<std::uint64_t> const& numbers);
    std::set<std::uint64_t> sessions_in_doubt();

    std::shared_ptr<SessionGroup> const group;
    DatabaseWatch watch;
    /// Counts the sessions that have ended with an error, and the errors that have failed requests.
    std::atomic<std::uint64_t> interruptions{0};

private:
    Lock lock_;
    std::set<std::uint64_t> in_doubt_;
};

/// The base class of MainLane, of the further lanes of LanePool, and of WorkerLane. While the lane
/// is running, only its own thread calls the protected methods.
class Lane {
public:
    using Request = BatchingStore::Request;
    using Requests = BatchingStore::Requests;

    /// Call `stop` first.
    virtual ~Lane() = default;

    /// Queues a request. Any thread may call this and `ping`.
    void add(Request&& request) { queue_.add(std::move(request)); }
    /// Adds an empty request, which also makes the lane check or reopen its session.
    void ping(Store::Listed done = [](ListResult const&) {});
    /// Makes the lane retry its waiting requests at once. Any thread may call it.
    void retry_now();
    /// Ends the lane's threads, after they have run what is queued.
    void stop();
    /// Runs the requests that were added after `stop`, and fails those that wait for a lock.
    /// Returns false if there were none.
    bool drain();

protected:
    /// Says whether a transaction is likely to meet a lock, and should therefore not wait for it.
    enum class Locks : std::uint8_t { unexpected, expected };

    Lane(LaneContext& context, std::shared_ptr<RowServer> server,
         BatchQueue::Order order = BatchQueue::Order::arrival);

    /// Lets a derived lane update what it knows of its use. Returns false if the lane needs no
    /// session at present.
    virtual bool update_demand() { return true; }
    /// Verifies a session that has just been opened. Throws PostgresError.
    virtual void on_opened() = 0;
    /// Is called when the session has been opened and can run requests, or has been closed instead.
    virtual void on_reopened() {}
    virtual void on_closed() {}
    /// Adds what the lane knows to an error that has closed its session.
    virtual PostgresError explain(PostgresError const& error) { return error; }
    /// Verifies the open session about once a second. Throws PostgresError.
    virtual void check_periodically() {}
    /// Returns tables whose rows are on this lane's server.
    virtual Tables own_tables() { return tables_of({BatchingStore::Call::ping, {}}); }
    /// Returns the tables with the request's row.
    virtual Tables tables_of(Request const& request) = 0;
    /// Returns whether the type has a partition, which it first creates if `is_needed`. Throws
    /// PostgresError, whose kind is `locked` if the type's requests should wait.
    virtual bool provide_table(std::string const& type, bool is_needed);
    /// Returns the requests that this lane is to run now, and gives the others away or fails them.
    virtual Requests admit(Requests requests);
    /// Runs the requests as one transaction. Throws PostgresError.
    virtual void run_transaction(Requests requests, StoredKeys const& keys, Locks locks);
    /// Deals with an error that has rolled the transaction back. Throws PostgresError.
    virtual void recover(Requests requests, StoredKeys const& keys, PostgresError const& error,
                         Locks locks);
    /// Commits a write that changes nothing, because only a transaction that has written waits for
    /// the standbys. Throws PostgresError.
    virtual void wait_for_standbys();

    /// Makes the open session ready for requests. Throws PostgresError.
    void begin_session();
    /// Closes the session after `error`, and records the cause for `session_failure`.
    void close_session(PostgresError const& error);
    /// Lets the DatabaseWatch check the open session, if it is switched on. Throws PostgresError.
    void check_watch();
    /// Returns why the session was closed.
    StoreFailure session_failure() const { return {session_failure_}; }
    /// Gives each request its result, or leaves it with `locked_`.
    void execute(Requests requests, Locks locks);
    /// Calls `visit` for each sequence of requests whose rows are in the same tables.
    void for_each_group(Requests requests, std::function<void(Tables, Requests)> const& visit);
    /// Returns a batch that begins with `first`, if given, the lock timeout and the guard
    /// against an unfinished restore.
    Batch begin_batch(Requests requests, StoredKeys const& keys, Locks locks,
                      char const* first = nullptr);
    /// Queues an insertion and a deletion that cancel each other; see `wait_for_standbys`.
    void queue_empty_write(Tables tables);
    /// Returns the owner number for which the session was opened.
    std::uint64_t owner() const { return owner_; }

    LaneContext& context_;
    std::shared_ptr<RowServer> const server_;
    Session session_;
    LockedRows locked_;
    TypeTables types_; ///< The partitions that the present session has seen.

private:
    void run(Requests requests);
    void maintain_session();
    void reopen_session();
    void settle_doubts();
    void find_entry_tables(Requests requests);
    Requests provide_tables(Requests requests);
    void execute_halves(Requests requests, Locks locks);
    void retry_waiting();
    bool fail_waiting(std::string_view cause);
    void report(Requests requests);
    void wake_at(Duration instant) { alarm_.set(instant.millis() + 1); }

    std::string session_failure_;
    std::uint64_t owner_ = 0;
    std::uint64_t session_number_ = 0;
    std::atomic<bool> wants_retry_{false};
    Duration next_check_;
    Duration next_attempt_;           // to open a session
    bool may_have_written_ = false;   // in the present session
    bool is_watched_ = false;         // the last check of the watch has succeeded
    bool has_reached_server_ = false; // with a check of the watch, before the present batch
    BatchQueue queue_;
    AlarmThread alarm_{[] { return time_since_boot().nanoseconds(); }, [this] { ping(); }};
};

} // namespace janus::detail
