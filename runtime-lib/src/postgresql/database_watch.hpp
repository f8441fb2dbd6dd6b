#pragma once
// DatabaseWatch notices that the database was restored or set back under this process, and then
// ends the process. See docs/internals/restores.md. Only the store's thread may use it.

#include <set>
#include <string>

#include "postgresql/session.hpp"
#include "store/known_writes.hpp"

namespace janus::detail {

class DatabaseWatch {
public:
    /// `store` names the store in the log. The references must outlive this object.
    DatabaseWatch(Session& session, Log& log, std::string store)
        : session_(session), log_(log), store_(std::move(store))
    {}

    /// Queues the preparation of the watch's statements. Call it once for each connection.
    static void prepare(Pipeline& server);
    /// Checks the database through the open session. Call it before a new session runs any request.
    /// `writes_back` says that a cluster repairs what a failover loses. Returns whether the guard
    /// has changed. Throws PostgresError.
    bool check(std::uint64_t owner, bool writes_back);
    bool is_check_due() const { return writes_.is_check_due(time_since_boot()); }
    /// Queues one statement that fails its transaction if the database needs a `check`.
    void queue_guard();
    /// Returns whether the guard may have caused the error.
    static bool may_be_from_guard(PostgresError const& error);
    /// Call it with the requests of each transaction that has been committed.
    void note(BatchingStore::Requests requests) { writes_.note(requests); }
    void note_in_doubt(BatchingStore::Requests requests) { writes_.note_in_doubt(requests); }

private:
    Session& session_;
    Log& log_;
    std::string const store_;
    KnownWrites writes_;
    std::uint64_t table_ = 0;    // the object id of `janus_grains`, or 0 before the first check
    std::uint64_t timeline_ = 0; // the timeline of the last check
    std::set<std::uint64_t> seen_timelines_;
};

/// Returns whether an operator has recovered the server to a point in time since it was started, as
/// opposed to promoting a standby. Returns false if the server does not say. Throws PostgresError.
bool is_recovered_to_target(Pipeline& server);

} // namespace janus::detail
