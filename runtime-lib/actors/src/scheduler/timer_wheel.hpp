#pragma once
// TimerWheel is a hierarchical timing wheel (Varghese and Lauck, 1987) with seven levels of 64
// slots and a resolution of one millisecond. Arming and disarming take constant time. Any thread
// may use it. Timers fire on the advancing thread under the wheel's lock, so their actions must not
// arm or disarm timers.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>

#include <janus/detail/scheduler/wheel_entry.hpp>
#include <janus/values/time_values.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

// Waits shorter than this use the precise clock instead of the coarse one.
inline constexpr Duration long_wait = seconds(1);

class TimerWheel {
public:
    static constexpr std::int64_t never = INT64_MAX;

    // Arms a timer that is not armed. All times are in milliseconds since the system started. A
    // time that has passed becomes the next millisecond.
    void insert(WheelEntry& timer, std::int64_t due) noexcept;
    // Does nothing if the timer has already fired.
    void remove(WheelEntry& timer) noexcept;
    // Fires everything due up to and including `now`.
    void advance(std::int64_t now) noexcept;
    // Removes all timers when the runtime ends and no thread uses the wheel. Each action runs with
    // a null `wheel`, so that delayed sends can release themselves.
    void close() noexcept;
    // Returns a lower bound for the next firing. At that time `advance` may only cascade timers.
    std::int64_t next_due() noexcept;
    // Works like `next_due`, but returns the exact time unless many timers are due soon after it.
    std::int64_t next_firing() noexcept;
    // Calls `visit` for each armed timer, under the wheel's lock.
    void for_each(std::function<void(WheelEntry const&)> const& visit);

private:
    static constexpr std::size_t levels = 7;
    static constexpr std::size_t slots = 64;
    static constexpr int bits = 6;

    void place(WheelEntry& timer) noexcept;
    void unlink(WheelEntry& timer) noexcept;
    std::int64_t next_event() const noexcept;
    void cascade(std::size_t level, std::size_t slot) noexcept;

    Lock lock_;
    std::int64_t now_ = 0;
    std::array<std::array<WheelEntry*, slots>, levels> heads_{};
    std::array<std::uint64_t, levels> occupied_{};
};

} // namespace janus::detail
