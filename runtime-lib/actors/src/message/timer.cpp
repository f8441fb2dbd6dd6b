#include <janus/detail/message/timer.hpp>

#include <algorithm>

#include <janus/mailbox.hpp>

#include "message/runtime.hpp"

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

} // namespace janus::detail
