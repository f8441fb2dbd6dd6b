#pragma once
// BootTime is an instant on a node's own monotonic clock, which keeps running while the machine is
// suspended. Membership measures everything on this clock, and never compares the instants of two
// nodes.

#include <cstdint>

#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

struct BootTime {
    std::int64_t nanoseconds = INT64_MIN / 4; // far enough from the limit to calculate with

    static BootTime now(Clock& clock) noexcept { return {clock.boot_nanoseconds()}; }
    // Return instants that are earlier and later than every real one.
    static constexpr BootTime never() noexcept { return {}; }
    static constexpr BootTime forever() noexcept { return {INT64_MAX / 4}; }

    friend constexpr auto operator<=>(BootTime, BootTime) = default;
    friend constexpr BootTime operator+(BootTime instant, Duration time) noexcept
    {
        return {instant.nanoseconds + time.nanoseconds()};
    }
    friend constexpr Duration operator-(BootTime later, BootTime earlier) noexcept
    {
        return Duration::from_nanoseconds(later.nanoseconds - earlier.nanoseconds);
    }
};

} // namespace janus::detail
