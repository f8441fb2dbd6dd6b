#pragma once
// Timers for the runtime's own waits. The source file also implements the timers of cells.

#include <functional>

#include <janus/detail/message/timer.hpp>
#include <janus/values/time_values.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

// A Countdown is a deadline with its own timer, which wakes the waiting party when the time is
// over. Destroying it cancels the timer. It never ends early.
class Countdown : Timer {
public:
    /// Wakes `owner` after `time`.
    Countdown(Cell& owner, Duration time);
    /// Calls `notify` after `time`, for a task that waking a cell would not poll. The function
    /// runs on any thread while timers are locked, so it must only post work. A call that has begun
    /// may outlast the countdown, and the countdown may outlive the runtime.
    Countdown(Runtime& runtime, Duration time, std::function<void()> notify);
    ~Countdown();

    bool has_ended() const noexcept { return fired.load(std::memory_order_acquire); }

private:
    static void notify_owner(WheelEntry& entry) noexcept;

    std::function<void()> notify_;
};

/// Returns the longest time up to `limit` that ends on a whole second of the machine's clock. The
/// periodic work of a node pauses for such times, so that an idle node wakes once for all of that
/// work. `limit` must be at least a second.
inline Duration coalesced_pause(Runtime& runtime, Duration limit)
{
    std::int64_t const now_ms =
        runtime.start_nanoseconds() / 1'000'000 + runtime.elapsed_milliseconds();
    return milliseconds(limit.millis() - (now_ms + limit.millis()) % 1'000);
}

} // namespace janus::detail
