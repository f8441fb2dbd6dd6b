#pragma once
// StoreRetry paces the repetitions of one request to the store after transient failures. From the
// first failure until it is destroyed, it counts as pending work and as part of the StoreOutage.
// Use it only in the turns of the grain's cell.

#include <janus/detail/message/timer.hpp>
#include <janus/store.hpp>

#include "grain/grain_context.hpp"
#include "grain/store_outage.hpp"

namespace janus::detail {

/// Returns whether a request has failed in a way that repeating it may cure.
template <class Result> bool is_transient(Result const& result)
{
    return (result.status == StoreStatus::unavailable || result.status == StoreStatus::unknown) &&
           !result.failure.is_row_specific;
}

class StoreRetry {
public:
    StoreRetry(GrainContext const& grain, StoreAccess access) : grain_(grain), access_(access) {}
    ~StoreRetry();
    StoreRetry(StoreRetry const&) = delete;
    StoreRetry& operator=(StoreRetry const&) = delete;

    /// Reports a transient failure, and wakes the cell when the next attempt is due. The delay
    /// doubles from 50 ms to 1 s.
    void back_off(StoreFailure const& failure);
    bool is_due() const { return timer_.fired.load(std::memory_order_acquire); }

private:
    GrainContext const& grain_;
    StoreAccess const access_;
    Duration delay_; // zero until the first failure
    Timer timer_;
};

} // namespace janus::detail
