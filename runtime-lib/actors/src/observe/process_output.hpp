#pragma once
// The standard output and error of the process, which every system uses by default.

#include <janus/values/print.hpp>

#include "observe/log_line.hpp"

namespace janus::detail {

// The object is never destroyed, because actors may print during static destruction.
Output& process_output();

/// Makes standard output drop lines when its reader stalls, as standard error always does. Until
/// then a `print` waits for the reader, because its text may be the result of the program.
void treat_standard_output_as_log() noexcept;
/// Sets the format of the line that reports dropped lines.
void report_dropped_lines_as(LogFormat format) noexcept;
/// Returns how many lines the process has dropped from both streams.
std::uint64_t dropped_log_lines();
/// Returns whether a stalled reader keeps `stdout` of stdio locked. Call it after `flush`.
bool is_stdio_blocked();

} // namespace janus::detail
