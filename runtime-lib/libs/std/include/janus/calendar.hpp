#pragma once
// Times that recur by the calendar, such as 02:00 every night in Berlin.

#include <janus/detail/values/components.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/values/errors/decode_error.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

/// Implements `time.next_cron`. Returns the first time later than `after` that matches the
/// five-field cron expression in `zone`, which is a name such as `Europe/Berlin` or `UTC`.
///
/// If the clocks skip a matching local time, the result is the moment at which they jump. If they
/// show it twice, only the first time counts. An expression that matches all 24 hours instead
/// follows the clocks, so it matches a skipped time never and a doubled time twice.
///
/// Fails if the expression is invalid or can never match, if the system's time zone database lacks
/// the zone, or if `after` is not in the years 1970 to 9999. The first use of a zone reads its
/// file. Any thread may call it.
JANUS_NEEDS_STDLIB Result<Timestamp, DecodeError> calendar_next(Timestamp after, String const& cron,
                                                                String const& zone = "UTC");

} // namespace janus
