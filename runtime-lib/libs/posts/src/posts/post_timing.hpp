#pragma once
// The clock and the delays that the parts of the post protocol share.

#include <algorithm>
#include <cstdint>

#include "commit/grain_context.hpp"
#include "message/runtime.hpp"
#include "seams/backoff.hpp"
#include "task/until.hpp"

namespace janus::detail {

/// Returns when a post may be tried again after its given number of crashes. The delay doubles from
/// one second, so the default of ten attempts covers almost nine minutes.
inline Timestamp retry_time_after(GrainContext const& grain, std::uint32_t crashes)
{
    Duration const delay = exponential_delay(seconds(1), minutes(10), crashes - 1);
    return Timestamp::from_milliseconds((wall_time(grain) + delay).millis());
}

/// Returns the time that is left until `time`. The result is at most the longest delay after a
/// crash, because the clock of the node that chose the time may have been wrong.
inline Duration time_until(GrainContext const& grain, Timestamp time)
{
    if (time == Timestamp()) {
        return {};
    }
    return std::min(milliseconds(time.millis() - wall_time(grain).millis()), minutes(10));
}

} // namespace janus::detail
