// The timers of cells (janus/detail/message/timer.hpp), and Countdown, which is built on them.

#include "message/timer.hpp"

#include <algorithm>
#include <utility>

#include <janus/mailbox.hpp>

namespace janus::detail {

void Timer::wake_cell(WheelEntry& entry) noexcept
{
    auto& timer = static_cast<Timer&>(entry);
    if (timer.wheel == nullptr) {
        return; // the runtime is shutting down
    }
    // The owner may free the timer as soon as it sees the flag.
    Cell& cell = *timer.cell;
    timer.fired.store(true, std::memory_order_release);
    wake(cell);
}

std::int64_t now_milliseconds(Cell const& cell) noexcept
{
    return cell.runtime->elapsed_milliseconds();
}

std::int64_t due_after(Cell const& cell, Duration time) noexcept
{
    // Round up, because part of the current millisecond has passed and a wait must never end early.
    std::int64_t const end =
        cell.runtime->elapsed_nanoseconds() + std::min(time, max_timer_delay).nanoseconds();
    return (end + 999'999) / 1'000'000;
}

void arm(Timer& timer, Cell& cell, std::int64_t due) noexcept
{
    timer.cell = &cell;
    timer.fired.store(false, std::memory_order_relaxed);
    cell.runtime->arm(timer, due);
}

void disarm(Timer& timer) noexcept
{
    if (timer.wheel != nullptr) {
        timer.wheel->remove(timer);
        timer.wheel = nullptr;
    }
}

namespace {

// Rounds up, because part of the current millisecond has passed.
std::int64_t end_of_countdown(Runtime& runtime, Duration time)
{
    return (nanoseconds(runtime.elapsed_nanoseconds() + 999'999) + time).millis();
}

} // namespace

Countdown::Countdown(Cell& owner, Duration time)
{
    arm(*this, owner, end_of_countdown(*owner.runtime, time));
}

Countdown::Countdown(Runtime& runtime, Duration time, std::function<void()> notify)
    : notify_(std::move(notify))
{
    action = &Countdown::notify_owner;
    runtime.arm(*this, end_of_countdown(runtime, time));
}

// A timer that has fired still points to its wheel, which may be gone.
Countdown::~Countdown()
{
    if (!has_ended()) {
        disarm(*this);
    }
}

void Countdown::notify_owner(WheelEntry& entry) noexcept
{
    auto& self = static_cast<Countdown&>(entry);
    if (self.wheel == nullptr) {
        return; // the runtime is shutting down
    }
    // The owner may destroy the countdown as soon as it sees the flag.
    std::function<void()> const notify = std::exchange(self.notify_, nullptr);
    self.fired.store(true, std::memory_order_release);
    notify();
}

} // namespace janus::detail
