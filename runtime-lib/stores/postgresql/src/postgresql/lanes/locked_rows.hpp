#pragma once
// LockedRows holds back the requests for rows that another session has locked, so that only the
// grains of those rows wait. Requests for one row keep their order. Not thread-safe.

#include <optional>
#include <set>
#include <vector>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/stored_keys.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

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

} // namespace janus::detail
