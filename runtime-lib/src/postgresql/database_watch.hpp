#pragma once
// DatabaseWatch notices that the database was restored or set back under this process, and then
// ends the process. See docs/internals/restores.md. All connections to a server share one watch,
// so that none writes to a store that has lost the writes of another. Any thread may use it.

#include <atomic>
#include <set>
#include <string>

#include "postgresql/connection/session.hpp"
#include "postgresql/known_writes.hpp"
#include "seams/node_clock.hpp"

namespace janus::detail {

class DatabaseWatch {
public:
    /// `store` names the store in the log. If `tables` have no buckets, the watch also notices when
    /// they are created again. `writer` is a random number for this process.
    DatabaseWatch(std::string store, Tables tables, std::uint64_t writer)
        : store_(std::move(store)), tables_(std::move(tables)), writer_(writer)
    {}

    enum class Extent : std::uint8_t {
        all,
        newest_bucket ///< For the periodic check. On Citus, only the bucket written last.
    };
    /// Checks the database through an open session. Call it before a new session runs any request.
    /// `writes_back` says that a cluster repairs what a failover loses. Throws PostgresError.
    void check(Session& session, Log& log, bool writes_back, Extent extent);
    bool is_check_due();
    /// Makes each check pass the server's time to `clock`.
    void report_time_to(NodeClock& clock) { clock_ = &clock; }
    /// Queues statements that fail the batch if the database needs a `check`. It leaves out what
    /// the statements of `marks` for the written tables will guard.
    void queue_guards(Batch& batch, TableUses const& uses, SessionMarks const& marks);
    /// Returns whether a guard or a mark may have caused the error.
    static bool may_be_from_guard(PostgresError const& error);
    /// Returns a writer whose marks this watch remembers. `session` must outlive the batch.
    SessionMarks::Writer writer_for(Session const& session);
    /// Returns the last write that this process has made on the server.
    std::optional<WriteMark> newest();
    /// Forgets the known writes, because their marks may now be on another server.
    void forget();

private:
    KnownWrites::Loss compare(Pipeline& server, Log& log, std::vector<WriteMark> const& marks);

    std::string const store_;
    Tables const tables_;
    std::uint64_t const writer_;
    std::atomic<NodeClock*> clock_{nullptr};
    Lock lock_; // is held during a check, so that no write is noted after the marks were read
    KnownWrites writes_;
    std::uint64_t table_ = 0;    // the object id of `janus_grains`, or 0 before the first check
    std::uint64_t timeline_ = 0; // the timeline of the last check
    std::set<std::uint64_t> seen_timelines_;
};

/// Returns whether an operator has recovered the server to a point in time since it was started, as
/// opposed to promoting a standby. Returns false if the server does not say. Throws PostgresError.
bool is_recovered_to_target(Pipeline& server);

} // namespace janus::detail
