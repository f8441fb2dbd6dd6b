#include "commit/store_retry.hpp"

#include "message/runtime.hpp"

namespace janus::detail {

StoreRetry::~StoreRetry()
{
    if (backoff_.has_begun()) {
        grain_.storage().outage().remove_retry(access_);
        grain_.runtime().end_pending();
    }
}

void StoreRetry::back_off(StoreFailure const& failure)
{
    StoreOutage& outage = grain_.storage().outage();
    if (!backoff_.has_begun()) {
        grain_.runtime().begin_pending();
        outage.add_retry(access_);
    }
    outage.note_failure(access_, grain_.text(), failure);
    pause_.emplace(grain_.cell(), backoff_.next(grain_.runtime().random()));
}

} // namespace janus::detail
