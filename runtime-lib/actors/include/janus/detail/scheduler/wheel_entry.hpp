#pragma once
// WheelEntry is the intrusive list node of an armed timer in a TimerWheel.

#include <cstdint>

namespace janus::detail {

class TimerWheel;

struct WheelEntry {
    // Runs at the due time under the wheel's lock, so it must not arm or disarm a timer. It also
    // runs if the wheel is closed first, and `wheel` is null in that case.
    void (*action)(WheelEntry&) noexcept = nullptr;
    WheelEntry* previous = nullptr;
    WheelEntry* next = nullptr;
    TimerWheel* wheel = nullptr; // set while armed
    std::int64_t due = 0;        // milliseconds since the system's start
};

} // namespace janus::detail
