#pragma once
// Helps the parts of the runtime that wait until their node serves.

#include <memory>

#include <janus/detail/message/body.hpp>
#include <janus/detail/node/readiness.hpp>
#include <janus/task.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

class Runtime;

/// Work that waits for the end of the start checks for it this often.
inline constexpr Duration startup_poll_interval = milliseconds(50);

/// Runs a service of the runtime, which is neither listed nor stopped with the program's actors.
void start_service(Runtime& runtime, std::unique_ptr<Body> service);
/// Waits until the node serves or stops, but at most for `limit`.
Task<> wait_while_starting(Runtime& runtime, Duration limit);
/// Makes the node log what it is waiting for, if it is still starting after ten seconds.
void report_long_start(Runtime& runtime, Readiness readiness);

} // namespace janus::detail
