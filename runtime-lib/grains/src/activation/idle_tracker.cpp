#include "activation/idle_tracker.hpp"

#include <algorithm>
#include <utility>

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// Messages that come in one burst find the grain still in its cell.
constexpr Duration min_time_to_hibernation = milliseconds(5);
// A grain whose messages are further apart than this is not in regular use.
constexpr Duration max_regular_gap = seconds(1);
// An attempt to hibernate fails if a message arrives at the same moment.
constexpr Duration hibernation_retry_delay = milliseconds(1);

} // namespace

// The grain must not hibernate again at once, because the message that resumed it has yet to
// arrive. A grain that is not in regular use waits only briefly, because it may have been resumed
// for a control message from another node, such as the end of a subscription.
void IdleTracker::resume(Duration timeout_at)
{
    idle_since_.store(timeout_at - grain_.type().idle_timeout, std::memory_order_relaxed);
    Duration const now = grain_.now();
    bool const was_used_recently = now - idle_since() <= max_regular_gap;
    hibernates_at_ = now + (was_used_recently ? max_regular_gap : min_time_to_hibernation);
}

void IdleTracker::postpone_hibernation()
{
    hibernates_at_ = grain_.now() + max_regular_gap;
}

// Hibernation waits for twice the last gap between messages, so that a grain in regular use keeps
// its cell.
void IdleTracker::end_message()
{
    if (!std::exchange(has_taken_message_, false)) {
        return;
    }
    Duration const now = grain_.now();
    Duration const gap = now - idle_since();
    idle_since_.store(now, std::memory_order_relaxed);
    Duration const soonest = now + min_time_to_hibernation;
    hibernates_at_ = gap > max_regular_gap ? soonest : std::max(hibernates_at_, soonest + gap * 2);
}

void IdleTracker::request_deactivation(DeactivationReason reason)
{
    is_deactivation_requested_ = true;
    is_shutting_down_ |= reason == DeactivationReason::shutdown;
    // `on_deactivate` may already have acted on the expiry, so the erasure must follow.
    if (reason_ != DeactivationReason::expired) {
        reason_ = reason;
    }
}

// The clock is read only after the timer has fired.
bool IdleTracker::has_reached(Duration time) const
{
    return timer_.fired.load(std::memory_order_acquire) && grain_.now() >= time;
}

Activation::Step IdleTracker::step_for_deactivation()
{
    if (is_deactivation_requested_) {
        return Activation::Step::sleep;
    }
    if (has_reached(timeout_at())) {
        reason_ = DeactivationReason::idle;
        return Activation::Step::sleep;
    }
    return Activation::Step::proceed;
}

Activation::Step IdleTracker::wait(bool may_hibernate)
{
    if (may_hibernate && has_reached(hibernates_at_)) {
        hibernates_at_ = grain_.now() + hibernation_retry_delay;
        return Activation::Step::hibernate;
    }
    wake_by(may_hibernate ? std::min(timeout_at(), hibernates_at_) : timeout_at());
    return Activation::Step::proceed;
}

bool IdleTracker::try_wait_out(Duration idle_time)
{
    if (has_reached(idle_since_ + idle_time)) {
        return true;
    }
    wake_by(idle_since_ + idle_time);
    return false;
}

void IdleTracker::wake_by(Duration due)
{
    if (timer_.fired.load(std::memory_order_acquire) || timer_.cell == nullptr ||
        due.millis() < timer_.due) {
        disarm(timer_);
        arm(timer_, grain_.cell(), due.millis());
    }
}

// Nothing wakes the cell when the supervisor's node is lost.
void IdleTracker::wait_supervised()
{
    if (timer_.fired.load(std::memory_order_acquire) || timer_.cell == nullptr) {
        Duration const interval = std::max(grain_.type().idle_timeout, max_regular_gap);
        disarm(timer_);
        arm(timer_, grain_.cell(), (grain_.now() + interval).millis());
    }
}

} // namespace janus::detail
