#pragma once
// The command line, the environment, the clocks, and conversions of times. Any thread may call
// these functions unless they say otherwise.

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
/// Converts seconds to milliseconds.
std::int64_t time_seconds_to_millis(std::int64_t seconds);
/// Converts milliseconds to whole seconds.
std::int64_t time_millis_to_seconds(std::int64_t millis);
/// Converts minutes to seconds.
std::int64_t time_minutes_to_seconds(std::int64_t minutes);
/// Converts hours to seconds.
std::int64_t time_hours_to_seconds(std::int64_t hours);
/// Converts days to seconds.
std::int64_t time_days_to_seconds(std::int64_t days);
/// Returns `end - start` for two times in milliseconds.
std::int64_t time_elapsed_millis(std::int64_t start, std::int64_t end);
/// Returns `end - start` for two times in seconds.
std::int64_t time_elapsed_seconds(std::int64_t start, std::int64_t end);
/// Returns the year in UTC of a time in seconds since 1970. Panics if the year overflows.
std::int32_t time_year_from_timestamp(std::int64_t seconds);
/// Returns 1 for a leap year of the Gregorian calendar, and otherwise 0.
std::int32_t time_is_leap_year(std::int32_t year);
/// Returns the number of days in a month. January is 1. Returns 0 for an invalid month.
std::int32_t time_days_in_month(std::int32_t year, std::int32_t month);

} // namespace janus
