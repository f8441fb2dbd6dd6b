#pragma once
// The command line, the environment and the clocks. Any thread may call these functions unless they
// say otherwise.

#include <cstdint>

#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

/// Returns the command-line arguments that follow the runtime's own options. Panics
/// unless the caller is `main`, a test, an actor or a task.
List<String> args();
/// Returns the value of an environment variable, or `none` if it is not set.
Option<String> env(String const& name);
/// Flushes standard output and ends the process at once.
[[noreturn]] void exit(std::int64_t code);

/// Returns the wall-clock time, which is virtual in a simulation.
Timestamp now();
/// Returns the wall-clock time in seconds since 1970.
std::int64_t time_now_seconds();
/// Returns the wall-clock time in milliseconds since 1970.
std::int64_t time_now_millis();
/// Returns the wall-clock time in microseconds since 1970.
std::int64_t time_now_micros();
/// Returns the wall-clock time in nanoseconds since 1970.
std::int64_t time_now_nanos();
/// Returns the milliseconds of a monotonic clock, for measuring intervals.
std::int64_t time_monotonic_millis();
/// Returns the nanoseconds of a monotonic clock, for measuring intervals.
std::int64_t time_monotonic_nanos();

} // namespace janus
