#pragma once
// Formats and parses dates. Any thread may call these functions.

#include <janus/detail/values/components.hpp>
#include <janus/result.hpp>
#include <janus/values/errors/decode_error.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

/// Formats a time in UTC like `2026-12-25T10:30:00.250Z` (RFC 3339), with six decimals if needed.
JANUS_NEEDS_STDLIB String date_to_iso(Timestamp time);
/// Formats a time like `Fri, 25 Dec 2026 10:30:00 GMT` (RFC 9110).
JANUS_NEEDS_STDLIB String date_to_http(Timestamp time);
/// Formats a time in UTC with a `strftime` pattern, in the C locale.
JANUS_NEEDS_STDLIB String date_format(Timestamp time, String const& pattern);
/// Reads a date and time of RFC 3339 with any offset, a day alone (as midnight in UTC), or an HTTP
/// date in the form that `date_to_http` writes. Fails unless every field has its exact width and is
/// in range, and the weekday of an HTTP date is right. Fractions of a microsecond are dropped.
JANUS_NEEDS_STDLIB Result<Timestamp, DecodeError> date_parse(String const& text);

} // namespace janus
