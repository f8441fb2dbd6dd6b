#pragma once
// TimeZone converts between instants and the local times of one zone in the system's time zone
// database. Any thread may use it.

#include <cstdint>
#include <string_view>

#include <absl/time/internal/cctz/include/cctz/time_zone.h>

#include <janus/result.hpp>
#include <janus/values/decode_error.hpp>
#include <janus/values/time_values.hpp>

#include "calendar/local_time.hpp"

namespace janus::detail {

/// The instants at which the clocks of a zone show a local time.
struct Instants {
    enum class Kind : std::uint8_t { unique, skipped, doubled };

    Kind kind;
    Timestamp first;      ///< For a skipped time, this is `transition`.
    Timestamp last;       ///< Differs from `first` only for a doubled time.
    Timestamp transition; ///< When the clocks jump, unless the time is unique.
};

class TimeZone {
public:
    /// Returns the zone with a name such as `Europe/Berlin`. Its file is in the folder `TZDIR`, or
    /// else in /usr/share/zoneinfo, and is read once in the life of the process. `UTC` needs no
    /// file.
    static Result<TimeZone, DecodeError> load(std::string_view name);

    /// Returns the local time of an instant, rounded down to a second.
    LocalTime local_time_of(Timestamp time) const;
    Instants instants_of(LocalTime time) const;

private:
    absl::time_internal::cctz::time_zone zone_; // UTC by default
};

} // namespace janus::detail
