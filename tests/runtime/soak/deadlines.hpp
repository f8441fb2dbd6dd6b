#pragma once

#include <cstdint>

#include <janus/task.hpp>

namespace soak {

/// Sends asks that never get a reply, as fast as possible, for `duration`. Returns how many of them
/// have not timed out long after their deadline. Call it from a task or from `main`.
janus::Task<std::int64_t> count_lost_timeouts(janus::Duration duration);

} // namespace soak
