// Offers programs the schedules that the runtime uses for reminders.
#include <janus/calendar.hpp>

#include "calendar/schedule.hpp"

namespace janus {

Result<Timestamp, DecodeError> calendar_next(Timestamp after, String const& cron,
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

} // namespace janus
