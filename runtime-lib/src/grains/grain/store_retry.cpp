#include "grain/store_retry.hpp"

#include <algorithm>

#include "grain/grain_host.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// A broken session costs little time, and work continues within a second of the store's return.
constexpr Duration min_store_backoff = milliseconds(50);
constexpr Duration max_store_backoff = seconds(1);

} // namespace

StoreRetry::~StoreRetry()
{
    if (delay_ != Duration()) {
        grain_.host().outage().remove_retry(access_);
        grain_.runtime().end_pending();
    }
}

void StoreRetry::back_off(StoreFailure const& failure)
{
    StoreOutage& outage = grain_.host().outage();
    if (delay_ == Duration()) {
        grain_.runtime().begin_pending();
        outage.add_retry(access_);
    }
    outage.note_failure(access_, grain_.text(), failure);
    delay_ = std::clamp(delay_ * 2, min_store_backoff, max_store_backoff);
    disarm(timer_);
    arm(timer_, grain_.cell(), (grain_.now() + delay_).millis());
}

} // namespace janus::detail
