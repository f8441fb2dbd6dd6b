// Tests cron expressions, and the rule for local times that the clocks skip or show twice.

#include <catch2.hpp>

#include <string>
#include <vector>

#include <janus/calendar.hpp>
#include <janus/date.hpp>

#include "calendar/schedule.hpp"

namespace schedule_test {

using janus::Timestamp;
using janus::detail::Schedule;
using janus::detail::TimeZone;

Timestamp at(std::string const& text)
{
    return janus::date_parse(janus::String(text)).unwrap();
}

// Checks the occurrences after `start`. Times are written as in "2025-03-30T03:00+02:00".
void expect(char const* cron, char const* zone, std::string const& start,
            std::vector<std::string> const& occurrences)
{
    auto const parse = [](std::string text) { return at(text.insert(16, ":00")); };
    Timestamp time = parse(start);
    for (std::string const& expected : occurrences) {
        CAPTURE(cron, zone, expected);
        time = janus::calendar_next(time, cron, zone).unwrap();
        CHECK(janus::date_to_iso(time).to_std() == janus::date_to_iso(parse(expected)).to_std());
    }
}

TEST_CASE("a cron expression has lists, ranges, steps, names and shorthands", "[calendar]")
{
    std::string const friday = "2025-01-31T12:00Z";
    expect("* * * * *", "UTC", friday, {"2025-01-31T12:01Z", "2025-01-31T12:02Z"});
    expect("10-40/30,59 13 * * *", "UTC", friday,
           {"2025-01-31T13:10Z", "2025-01-31T13:40Z", "2025-01-31T13:59Z", "2025-02-01T13:10Z"});
    expect("0 9 * * MON-fri", "UTC", friday, {"2025-02-03T09:00Z"});
    expect("0 9 * * sat-sun", "UTC", friday,
           {"2025-02-01T09:00Z", "2025-02-02T09:00Z", "2025-02-08T09:00Z"});
    expect("0 9 * * 7", "UTC", friday, {"2025-02-02T09:00Z"});
    expect("0 0 31 * *", "UTC", friday, {"2025-03-31T00:00Z", "2025-05-31T00:00Z"});
    expect("0 0 1 */5 *", "UTC", friday, {"2025-06-01T00:00Z", "2025-11-01T00:00Z"});
    expect("0 0 29 feb *", "UTC", "2096-03-01T00:00Z", {"2104-02-29T00:00Z"});
    expect("@weekly", "UTC", friday, {"2025-02-02T00:00Z"});
}

TEST_CASE("a step after one value runs from that value to the end", "[calendar]")
{
    std::string const friday = "2025-01-31T12:00Z";
    expect("0/1 * * * *", "UTC", friday, {"2025-01-31T12:01Z", "2025-01-31T12:02Z"});
    expect("20/25 * * * *", "UTC", friday,
           {"2025-01-31T12:20Z", "2025-01-31T12:45Z", "2025-01-31T13:20Z"});
    expect("0 3 1/1 * *", "UTC", friday, {"2025-02-01T03:00Z", "2025-02-02T03:00Z"});
    expect("0 9 * * mon/2", "UTC", friday, {"2025-02-03T09:00Z", "2025-02-05T09:00Z"});
    expect("0 9 * * 7/1", "UTC", friday, {"2025-02-02T09:00Z", "2025-02-09T09:00Z"});
}

TEST_CASE("either field for days is enough, unless one begins with a star", "[calendar]")
{
    expect("0 0 4 * mon", "UTC", "2025-01-31T12:00Z",
           {"2025-02-03T00:00Z", "2025-02-04T00:00Z", "2025-02-10T00:00Z"});
    expect("0 0 */2 * mon", "UTC", "2025-01-31T12:00Z", {"2025-02-03T00:00Z", "2025-02-17T00:00Z"});
}

TEST_CASE("a skipped local time occurs once, when the clocks jump", "[calendar]")
{
    expect("30 2 * * *", "Europe/Berlin", "2025-03-29T12:00Z",
           {"2025-03-30T03:00+02:00", "2025-03-31T02:30+02:00"});
    expect("0,30 2,3 * * *", "Europe/Berlin", "2025-03-29T12:00Z",
           {"2025-03-30T03:00+02:00", "2025-03-30T03:30+02:00"});
    // In Nuuk the gap ends at midnight, so Saturday's job runs on Sunday.
    expect("30 23 * * sat", "America/Nuuk", "2025-03-29T12:00Z",
           {"2025-03-30T00:00-01:00", "2025-04-05T23:30-01:00"});
    // On Lord Howe Island the clocks jump by half an hour.
    expect("15,45 2 * * *", "Australia/Lord_Howe", "2025-10-04T00:00Z",
           {"2025-10-05T02:30+11:00", "2025-10-05T02:45+11:00", "2025-10-06T02:15+11:00"});
    // In Santiago one day has no midnight.
    expect("@daily", "America/Santiago", "2025-09-06T12:00Z",
           {"2025-09-07T01:00-03:00", "2025-09-08T00:00-03:00"});
    // Samoa skipped the whole of 30 December 2011.
    expect("0 12 * * *", "Pacific/Apia", "2011-12-29T13:00-10:00",
           {"2011-12-31T00:00+14:00", "2011-12-31T12:00+14:00"});
}

TEST_CASE("a doubled local time occurs only the first time", "[calendar]")
{
    expect("30 2 * * *", "Europe/Berlin", "2025-10-25T12:00Z",
           {"2025-10-26T02:30+02:00", "2025-10-27T02:30+01:00"});
    expect("30 23 * * *", "America/Nuuk", "2025-10-25T12:00Z",
           {"2025-10-25T23:30-01:00", "2025-10-26T23:30-02:00"});
    expect("45 1 * * *", "Australia/Lord_Howe", "2025-04-05T00:00Z",
           {"2025-04-06T01:45+11:00", "2025-04-07T01:45+10:30"});
    expect("30 23 * * *", "America/Santiago", "2025-04-05T12:00Z",
           {"2025-04-05T23:30-03:00", "2025-04-06T23:30-04:00"});
    // In Dublin it is the winter that counts as daylight saving time.
    expect("30 1 * * *", "Europe/Dublin", "2025-10-25T12:00Z",
           {"2025-10-26T01:30+01:00", "2025-10-27T01:30+00:00"});
}

TEST_CASE("asking during the second pass does not name a doubled time again", "[calendar]")
{
    expect("30 2 * * *", "Europe/Berlin", "2025-10-26T02:10+01:00", {"2025-10-27T02:30+01:00"});
    expect("30 23 * * *", "America/Nuuk", "2025-10-25T23:10-02:00", {"2025-10-26T23:30-02:00"});
    expect("45 1 * * *", "Australia/Lord_Howe", "2025-04-06T01:35+10:30",
           {"2025-04-07T01:45+10:30"});
    expect("30 23 * * *", "America/Santiago", "2025-04-05T23:10-04:00", {"2025-04-06T23:30-04:00"});
}

TEST_CASE("an expression for every hour occurs whenever the clocks match it", "[calendar]")
{
    expect("*/30 * * * *", "Europe/Berlin", "2025-10-26T02:10+02:00",
           {"2025-10-26T02:30+02:00", "2025-10-26T02:00+01:00", "2025-10-26T02:30+01:00",
            "2025-10-26T03:00+01:00"});
    for (char const* zone :
         {"Europe/Berlin", "America/Nuuk", "Australia/Lord_Howe", "America/Santiago"}) {
        Schedule const schedule = Schedule::parse("15,45 * * * *", zone).unwrap();
        Timestamp const end = at("2026-01-01T00:00:00Z");
        int irregular_steps = 0;
        for (Timestamp time = at("2025-01-01T00:15:00Z"); time < end; time += janus::minutes(30)) {
            auto const next = schedule.next_after(time);
            irregular_steps += next.instant != time + janus::minutes(30) ||
                               schedule.current_instant_of(next) != next.instant;
        }
        CAPTURE(zone);
        CHECK(irregular_steps == 0);
    }
}

TEST_CASE("an occurrence keeps its local time when the rules of its zone change", "[calendar]")
{
    Timestamp const start = at("2025-07-01T00:00:00Z");
    auto const stored = Schedule::parse("0 9 * * *", "Etc/GMT-1").unwrap().next_after(start);
    CHECK(stored.instant == at("2025-07-01T09:00:00+01:00"));
    CHECK(Schedule::parse("0 9 * * *", "Europe/Berlin").unwrap().current_instant_of(stored) ==
          at("2025-07-01T09:00:00+02:00"));
}

TEST_CASE("a zone is neither a path nor a setting of the machine", "[calendar]")
{
    for (char const* name : {"", "localtime", "/etc/localtime", "Europe/../UTC", "Europe/",
                             "Europe", "right/UTC", "file:UTC", "Fixed/UTC+01:00:00", "+01:00"}) {
        CAPTURE(name);
        CHECK(TimeZone::load(name).is_error());
    }
}

TEST_CASE("the search for an occurrence starts in the years 1970 to 9999", "[calendar]")
{
    expect("0 9 1 7 *", "Europe/Berlin", "9998-12-31T00:00Z", {"9999-07-01T09:00+02:00"});
    CHECK(janus::calendar_next(Timestamp::from_milliseconds(-1), "@daily").is_error());
    CHECK(janus::calendar_next(Timestamp::from_microseconds(INT64_MAX), "@daily").is_error());
}

TEST_CASE("more schedules than are remembered keep their own times and zones", "[calendar]")
{
    for (int minute = 1; minute < 24 * 60; ++minute) {
        janus::String const cron = janus::concat(minute % 60, " ", minute / 60, " * * *");
        for (int again = 0; again < 2; ++again) {
            REQUIRE(janus::calendar_next(Timestamp(), cron, "UTC")->seconds() == minute * 60);
            REQUIRE(janus::calendar_next(Timestamp(), cron, "Asia/Tokyo")->seconds() % 86'400 ==
                    (minute + 15 * 60) * 60 % 86'400);
        }
    }
}

} // namespace schedule_test
