#include "calendar/schedule.hpp"

#include <optional>

#include <janus/calendar.hpp>

namespace janus::detail {

Result<Schedule, DecodeError> Schedule::parse(std::string_view cron, std::string_view zone)
{
    Result<CronExpression, DecodeError> const expression = CronExpression::parse(cron);
    if (expression.is_error()) {
        return expression.error();
    }
    Result<TimeZone, DecodeError> const loaded = TimeZone::load(zone);
    if (loaded.is_error()) {
        return loaded.error();
    }
    return Schedule(*expression, *loaded);
}

// If the clocks are about to go back, local times that have passed will come again. The search
// then starts just before the first of them.
LocalTime Schedule::start_of_search(Timestamp after) const
{
    LocalTime const now = zone_.local_time_of(after);
    Instants const instants = zone_.instants_of(now);
    if (instants.kind == Instants::Kind::doubled && after < instants.transition) {
        return zone_.local_time_of(instants.transition) - std::chrono::seconds(1);
    }
    return now;
}

Occurrence Schedule::next_after(Timestamp after) const
{
    bool const follows_clocks = cron_.matches_every_hour();
    std::optional<Occurrence> repeated; // the earliest match whose second pass is still to come
    for (LocalTime local = start_of_search(after);;) {
        local = cron_.next_after(local);
        Instants const instants = zone_.instants_of(local);
        if (follows_clocks && instants.kind == Instants::Kind::skipped) {
            continue;
        }
        if (instants.first > after) {
            bool const is_repeated_sooner = repeated && repeated->instant < instants.first;
            return is_repeated_sooner ? *repeated : Occurrence{instants.first, local};
        }
        if (follows_clocks && !repeated && instants.last > after) {
            repeated = Occurrence{instants.last, local};
        }
    }
}

Timestamp Schedule::current_instant_of(Occurrence const& occurrence) const
{
    Instants const instants = zone_.instants_of(occurrence.local_time);
    bool const is_second_pass = cron_.matches_every_hour() && occurrence.instant == instants.last;
    return is_second_pass ? instants.last : instants.first;
}

} // namespace janus::detail

janus::Result<janus::Timestamp, janus::DecodeError> janus::calendar_next(Timestamp after,
                                                                         String const& cron,
                                                                         String const& zone)
{
    auto const schedule = detail::Schedule::parse(cron.view(), zone.view());
    if (schedule.is_error()) {
        return schedule.error();
    }
    constexpr Timestamp year_10000 = Timestamp::from_seconds(253'402'300'800);
    if (after < Timestamp() || after >= year_10000) {
        return DecodeError{
            DecodeError::Invalid{{}, "the time to start from must be in the years 1970 to 9999"}};
    }
    return schedule->next_after(after).instant;
}
