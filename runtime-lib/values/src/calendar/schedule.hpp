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

#include <string_view>

#include "calendar/cron_expression.hpp"
#include "calendar/time_zone.hpp"

namespace janus::detail {

struct Occurrence {
    Timestamp instant;
    LocalTime local_time; ///< The time that matched the expression, even if the clocks skipped it.
};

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
