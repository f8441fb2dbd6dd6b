#pragma once
// Formats and logs backtraces, leaving out the runtime's own functions. The first call is slow
// because it reads the program's debug information. Any thread may call these functions.

#include <functional>
#include <string>
#include <vector>

#include <janus/seams.hpp>

namespace janus::detail {

// Returns one line for each function, preceded by a newline, as in `    at shop::Till::on_Pay
// (shop.jan:12)`. The location appears only if the program has debug information.
std::string backtrace_text(std::vector<void*> const& addresses);
/// Returns the innermost lines of Janus code, as in ` at shop.jan:12, called from shop.jan:20`.
/// Returns an empty string if the debug information names none.
std::string janus_places_text(std::vector<void*> const& addresses);

// -- the backtrace thread
// Backtraces are written on a background thread, in the order of the crashes. The first one takes a
// few hundred milliseconds, which must not delay the restart or any other actor.

// Logs the line `heading` with the functions below it, or nothing if no function can be named. The
// log must stay alive until `finish_backtraces` returns.
void write_backtrace_soon(Log& log, std::string heading, std::vector<void*> addresses);
/// Runs other work that reads debug information. Unlike a backtrace, the work is never dropped.
void run_on_backtrace_thread(std::function<void()> work);
// Blocks until all backtraces are written. Call it before the program ends or a log is destroyed.
void finish_backtraces();

} // namespace janus::detail
