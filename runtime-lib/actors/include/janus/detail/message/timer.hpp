#pragma once
// A Timer is one pending deadline of a cell. It is embedded in its owner, such as a coroutine
// frame, and linked into a timer wheel while armed. Firing sets a flag and wakes the cell.

#include <atomic>
#include <cstdint>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/scheduler/wheel_entry.hpp>

namespace janus::detail {

struct Timer : WheelEntry {
    Timer() : WheelEntry{&Timer::wake_cell} {}
    ~Timer();
    Timer(Timer const&) = delete;
    Timer& operator=(Timer const&) = delete;

    Cell* cell = nullptr;
    std::atomic<bool> fired{false};

private:
    static void wake_cell(WheelEntry& entry) noexcept;
};

// Returns the milliseconds since the cell's system started.
std::int64_t now_milliseconds(Cell const& cell) noexcept;

// Wakes `cell` no earlier than `due`, which is a time like `now_milliseconds`. The timer must not
// be armed.
void arm(Timer& timer, Cell& cell, std::int64_t due) noexcept;
// Ensures that the timer does not fire after this call.
void disarm(Timer& timer) noexcept;

inline Timer::~Timer()
{
    if (cell != nullptr) {
        disarm(*this);
    }
}

} // namespace janus::detail
