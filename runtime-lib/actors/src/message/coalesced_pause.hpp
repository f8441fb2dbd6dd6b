#pragma once
// The periodic work of a node ends its pauses on whole seconds of the machine's clock, so that an
// idle node wakes once for all of that work.

#include <janus/values/time_values.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

/// Returns the longest time up to `limit` that ends on a whole second. `limit` must be at least a
/// second.
inline Duration coalesced_pause(Runtime& runtime, Duration limit)
{
    std::int64_t const now_ms =
        runtime.start_nanoseconds() / 1'000'000 + runtime.elapsed_milliseconds();
    return milliseconds(limit.millis() - (now_ms + limit.millis()) % 1'000);
}

} // namespace janus::detail
