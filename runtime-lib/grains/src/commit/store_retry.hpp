#pragma once
// StoreRetry paces the repetitions of one request to the store after transient failures. From the
// first failure until it is destroyed, it counts as pending work and as part of the StoreOutage.
// Use it only in the turns of the grain's cell.

#include <optional>

#include <janus/store.hpp>

#include "commit/grain_context.hpp"
#include "message/countdown.hpp"
#include "seams/backoff.hpp"
#include "store/store_outage.hpp"

namespace janus::detail {

/// Returns whether a request has failed in a way that repeating it may cure.
template <class Result> bool is_transient(Result const& result)
{
    return (result.status == StoreStatus::unavailable || result.status == StoreStatus::unknown) &&
           !result.failure.is_row_specific;
}

/// The delays between the attempts of a request to the store. A broken connection costs little
/// time, and work continues within a second of the store's return.
inline constexpr RetryBackoff store_backoff(milliseconds(50), seconds(1));

class StoreRetry {
public:
    StoreRetry(GrainContext const& grain, StoreAccess access) : grain_(grain), access_(access) {}
    ~StoreRetry();
    StoreRetry(StoreRetry const&) = delete;
    StoreRetry& operator=(StoreRetry const&) = delete;

    /// Reports a transient failure, and wakes the cell when the next attempt is due.
    void back_off(StoreFailure const& failure);
    bool is_due() const { return pause_ && pause_->has_ended(); }

private:
    GrainContext const& grain_;
    StoreAccess const access_;
    std::size_t shard_ = 0; // known from the first failure on
    RetryBackoff backoff_ = store_backoff;
    std::optional<Countdown> pause_;
};

} // namespace janus::detail
