#pragma once
// The clock of the database stores, which never run in a simulation.

#include <janus/values/time_values.hpp>

#include "seams/real_world.hpp"

namespace janus::detail {

/// Returns the time on the monotonic clock.
inline Duration time_since_boot()
{
    return nanoseconds(RealClock().boot_nanoseconds());
}

} // namespace janus::detail
