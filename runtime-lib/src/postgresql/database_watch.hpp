#pragma once
// DatabaseWatch notices that the database was restored or set back under this process, and then
// ends the process. See docs/internals/restores.md. All connections to a server share one watch,
// because one may delete a row that another has written. Any thread may use it.

#include <atomic>
#include <functional>
#include <set>
#include <string>
#include <variant>

#include "postgresql/connection/session.hpp"
#include "postgresql/type_tables.hpp"
#include "store/known_writes.hpp"

namespace janus::detail {

class DatabaseWatch {
public:
    using TablesOfKey = std::function<Tables(StoreKey const&)>;

    /// `store` names the store in the log. If the watched rows have no buckets, `tables` has them
    /// all, and the watch also notices when the tables are created again.
    DatabaseWatch(std::string store, std::variant<Tables, TablesOfKey> tables)
        : store_(std::move(store)), tables_(std::move(tables))
    {}

    /// Checks the database through an open session. Call it before a new session runs any request.
    /// `writes_back` says that a cluster repairs what a failover loses. Throws PostgresError.
    void check(Session& session, Log& log, std::uint64_t owner, bool writes_back);
    bool is_check_due();
    /// Returns whether the last check has found the mark of an unfinished restore.
    bool is_restore_unfinished() const { return is_restore_unfinished_; }
    /// Queues one statement that fails its transaction if the database needs a `check`, and returns
    /// true, unless there is nothing to guard.
    bool queue_guard(Pipeline& server, TypeTables const& types);
    /// Returns whether the guard may have caused the error.
    static bool may_be_from_guard(PostgresError const& error);
    /// Call it with the requests of each transaction that the session has committed.
    void note(Session const& session, BatchingStore::Requests requests);
    void note_in_doubt(BatchingStore::Requests requests);
    /// Forgets the known writes, because their rows may now change without this watch's knowledge.
    void forget();

private:
    Tables tables_of(StoreKey const& key) const;

    std::string const store_;
    std::variant<Tables, TablesOfKey> const tables_;
    std::atomic<bool> is_restore_unfinished_{false};
    Lock lock_; // is held during a check, so that the rows match the writes
    KnownWrites writes_;
    std::uint64_t table_ = 0;    // the object id of `janus_grains`, or 0 before the first check
    std::uint64_t timeline_ = 0; // the timeline of the last check
    std::set<std::uint64_t> seen_timelines_;
};

/// Returns whether an operator has recovered the server to a point in time since it was started, as
/// opposed to promoting a standby. Returns false if the server does not say. Throws PostgresError.
bool is_recovered_to_target(Pipeline& server);

} // namespace janus::detail
