#pragma once
// A Countdown is a deadline with its own timer, which wakes the waiting party when the time is
// over. Destroying it cancels the timer. It never ends early.

#include <functional>

#include <janus/detail/message/timer.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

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

} // namespace janus::detail
