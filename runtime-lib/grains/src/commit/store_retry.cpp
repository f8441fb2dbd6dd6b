#include "commit/store_retry.hpp"

#include "message/runtime.hpp"

namespace janus::detail {

StoreRetry::~StoreRetry()
{
    if (backoff_.has_begun()) {
        grain_.storage().outage().remove_retry({shard_, access_});
        grain_.runtime().end_pending();
    }
}

void StoreRetry::back_off(StoreFailure const& failure)
{
    StoreOutage& outage = grain_.storage().outage();
    if (!backoff_.has_begun()) {
        grain_.runtime().begin_pending();
        shard_ = grain_.store_shard();
        outage.add_retry({shard_, access_});
    }
    outage.note_failure({shard_, access_}, grain_.text(), failure);
    pause_.emplace(grain_.cell(), backoff_.next(grain_.runtime().random()));
}

} // namespace janus::detail
