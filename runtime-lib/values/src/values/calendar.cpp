// The calendar parts of a Timestamp.

#include <chrono>
#include <ctime>

#include <janus/option.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

namespace {

// Unlike std::chrono, which ends with the year 32767, `gmtime_r` covers every Timestamp.
std::tm calendar_parts(Timestamp time)
{
    std::time_t const since_epoch = time.seconds();
    std::tm parts{};
    ::gmtime_r(&since_epoch, &parts);
    return parts;
}

bool is_in_range(std::int64_t value, std::int64_t low, std::int64_t high)
{
    return low <= value && value <= high;
}

} // namespace

Option<Timestamp> Timestamp::from_date(std::int64_t year, std::int64_t month, std::int64_t day,
                                       std::int64_t hour, std::int64_t minute, std::int64_t second)
{
    namespace chrono = std::chrono;
    constexpr int max_year = static_cast<int>(chrono::year::max());
    if (!is_in_range(year, -max_year, max_year) || !is_in_range(month, 1, 12) ||
        !is_in_range(day, 1, 31) || !is_in_range(hour, 0, 23) || !is_in_range(minute, 0, 59) ||
        !is_in_range(second, 0, 59)) {
        return none;
    }
    auto const date =
        chrono::year(static_cast<int>(year)) / static_cast<int>(month) / static_cast<int>(day);
    if (!date.ok()) {
        return none;
    }
    auto const time = chrono::sys_days(date) + chrono::hours(hour) + chrono::minutes(minute) +
                      chrono::seconds(second);
    return from_seconds(time.time_since_epoch().count());
}

std::int64_t Timestamp::weekday() const
{
    int const since_sunday = calendar_parts(*this).tm_wday;
    return since_sunday == 0 ? 7 : since_sunday;
}

std::int64_t Timestamp::year() const
{
    return calendar_parts(*this).tm_year + 1900;
}

std::int64_t Timestamp::month() const
{
    return calendar_parts(*this).tm_mon + 1;
}

std::int64_t Timestamp::day() const
{
    return calendar_parts(*this).tm_mday;
}

std::int64_t Timestamp::day_of_year() const
{
    return calendar_parts(*this).tm_yday + 1;
}

std::int64_t Timestamp::hour() const
{
    return calendar_parts(*this).tm_hour;
}

std::int64_t Timestamp::minute() const
{
    return calendar_parts(*this).tm_min;
}

std::int64_t Timestamp::second() const
{
    return calendar_parts(*this).tm_sec;
}

} // namespace janus
