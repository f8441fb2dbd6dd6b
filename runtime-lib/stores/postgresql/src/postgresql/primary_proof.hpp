#pragma once
// A former primary can still be read, but it can commit nothing once its synchronous standby has
// been promoted. A process without the heartbeats of a cluster therefore commits something before
// it trusts a query or a listing. See docs/internals/queries.md.

#include <atomic>

#include "postgresql/connection/session.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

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

} // namespace janus::detail
