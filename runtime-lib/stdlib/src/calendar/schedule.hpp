#pragma once
// A Schedule is a cron expression in a time zone. It holds the rule for local times that the clocks
// skip or show twice (decision 165):
//
//   the local time is   some hours, as in `30 2 * * *`    every hour, as in `30 * * * *`
//   skipped             occurs when the clocks jump       does not occur
//   doubled             occurs the first time             occurs both times
//
// The rule needs no record of earlier occurrences, so a grain that is activated between the two
// passes of a doubled hour does not repeat its job. Any thread may use a schedule.

#include <bitset>
#include <chrono>
#include <cstdint>
#include <string_view>

// Debian 12's Abseil includes <ciso646>, which warns since C++20.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wcpp"
#include <absl/time/internal/cctz/include/cctz/time_zone.h>
#pragma GCC diagnostic pop

#include <janus/result.hpp>
#include <janus/values/errors/decode_error.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

/// A date and a time of day as a clock shows them, without a time zone.
using LocalTime = std::chrono::local_seconds;

/// CronExpression is a set of local times, written in the five fields of crontab(5). It knows
/// nothing of time zones.
class CronExpression {
public:
    /// Fails if the text is invalid or can never match. The transpiler checks literals by the same
    /// rules, and tests/tools/driver/schedules.sh checks that the two agree.
    static Result<CronExpression, DecodeError> parse(std::string_view text);

    /// Returns the first matching minute that is later than `time`.
    LocalTime next_after(LocalTime time) const;
    bool matches_every_hour() const { return hours_.count() == 24; }

    /// The values that one field allows.
    using Values = std::bitset<60>;

private:
    bool matches(std::chrono::local_days day) const;
    bool has_possible_date() const;

    Values minutes_;
    Values hours_;
    Values days_;
    Values months_;
    Values weekdays_; // Sunday is 0
    // True if neither of the two fields for days begins with `*`. One match is then enough.
    bool needs_only_one_day_field_ = false;
};

/// The instants at which the clocks of a zone show a local time.
struct Instants {
    enum class Kind : std::uint8_t { unique, skipped, doubled };

    Kind kind;
    Timestamp first;      ///< For a skipped time, this is `transition`.
    Timestamp last;       ///< Differs from `first` only for a doubled time.
    Timestamp transition; ///< When the clocks jump, unless the time is unique.
};

/// TimeZone converts between instants and the local times of one zone in the system's time zone
/// database.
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

/// One time at which a schedule is due.
struct Occurrence {
    Timestamp instant;
    LocalTime local_time; ///< The time that matched the expression, even if the clocks skipped it.
};

/// Combines an expression with a zone by the rule at the top of this file.
class Schedule {
public:
    /// Fails if the expression is invalid, or if this machine does not have the zone.
    static Result<Schedule, DecodeError> parse(std::string_view cron, std::string_view zone);

    /// Returns the first occurrence that is later than `after`.
    Occurrence next_after(Timestamp after) const;
    /// Returns the instant of an occurrence that may have been computed with other rules for the
    /// zone, because governments change those rules.
    Timestamp current_instant_of(Occurrence const& occurrence) const;

private:
    Schedule(CronExpression const& cron, TimeZone const& zone) : cron_(cron), zone_(zone) {}

    LocalTime start_of_search(Timestamp after) const;

    CronExpression cron_;
    TimeZone zone_;
};

} // namespace janus::detail
