#pragma once
// A queue of long computations looks like a queue of endless turns, so TurnWatch would run all of
// them at once. BurstMemory stops that when they have taken a quarter of the available memory.

#include <algorithm>
#include <cstdint>

#include <janus/values/time_values.hpp>

namespace janus::detail {

class BurstMemory {
public:
    /// Returns whether more turns may start. `measure` returns the available bytes.
    template <class Measure> bool allows_more(Duration now, Measure measure)
    {
        if (now < next_measurement_at_) {
            return allows_more_;
        }
        next_measurement_at_ = now + measurement_interval;
        std::int64_t const available = std::max<std::int64_t>(measure(), 0);
        peak_bytes_ = now - allowed_at_ >= max_wait ? available : std::max(peak_bytes_, available);
        allows_more_ = available >= peak_bytes_ / 4 * 3;
        if (allows_more_) {
            allowed_at_ = now;
        }
        return allows_more_;
    }

private:
    static constexpr Duration measurement_interval = milliseconds(10);
    // Memory that has not come back by then is written off, because its turns may be endless.
    static constexpr Duration max_wait = seconds(30);

    std::int64_t peak_bytes_ = 0; // the most that has been available during the burst
    Duration allowed_at_ = {};
    Duration next_measurement_at_ = {};
    bool allows_more_ = true;
};

} // namespace janus::detail
