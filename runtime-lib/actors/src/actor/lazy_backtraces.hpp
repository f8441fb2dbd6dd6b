#pragma once
// Writes backtraces on a background thread, in the order of the crashes. The first backtrace takes
// a few hundred milliseconds to read the debug information, and that must not delay the restart or
// any other actor. Any thread may call these functions.

#include <functional>
#include <string>
#include <vector>

#include <janus/seams.hpp>

namespace janus::detail {

// Logs the line `heading` with the functions below it, or nothing if no function can be named. The
// log must stay alive until `finish_backtraces` returns.
void write_backtrace_soon(Log& log, std::string heading, std::vector<void*> addresses);
/// Runs other work that reads debug information. Unlike a backtrace, the work is never dropped.
void run_on_backtrace_thread(std::function<void()> work);
// Blocks until all backtraces are written. Call it before the program ends or a log is destroyed.
void finish_backtraces();

} // namespace janus::detail
