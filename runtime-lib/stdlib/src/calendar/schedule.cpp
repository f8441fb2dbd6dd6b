// Parses cron expressions, reads time zones through the cctz in Abseil, and combines the two into
// schedules.
#include "calendar/schedule.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace janus::detail {

// -- cron expressions

namespace {

// One of the five fields of an expression, with its inclusive range.
struct CronField {
    std::string_view name;
    unsigned min;
    unsigned max;
    std::string_view value_names = {}; // three letters and a space for each value, from `min` on
};

constexpr std::array<CronField, 5> cron_fields{
    {{"minute", 0, 59},
     {"hour", 0, 23},
     {"day of the month", 1, 31},
     {"month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec "},
     {"day of the week", 0, 7, "sun mon tue wed thu fri sat "}}};
constexpr unsigned last_sunday = 7; // Sunday is both 0 and 7

constexpr std::array<std::pair<std::string_view, std::string_view>, 5> cron_shorthands{
    {{"@hourly", "0 * * * *"},
     {"@daily", "0 0 * * *"},
     {"@weekly", "0 0 * * 0"},
     {"@monthly", "0 0 1 * *"},
     {"@yearly", "0 0 1 1 *"}}};

// Returns the fields in lower case, after expanding a shorthand.
std::vector<std::string> split_cron_fields(std::string_view text)
{
    std::string lower(text);
    for (char& c : lower) {
        c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
    for (auto const& [shorthand, fields] : cron_shorthands) {
        if (lower == shorthand) {
            lower = fields;
        }
    }
    std::vector<std::string> fields;
    std::istringstream words(lower);
    for (std::string word; words >> word;) {
        fields.push_back(word);
    }
    return fields;
}

std::optional<unsigned> cron_number(std::string_view text, unsigned min, unsigned max)
{
    unsigned number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    bool const is_number = error == std::errc() && end == text.data() + text.size();
    return is_number && number >= min && number <= max ? std::optional(number) : std::nullopt;
}

std::optional<unsigned> cron_value(std::string_view text, CronField const& field)
{
    for (unsigned index = 0; index * 4 < field.value_names.size(); ++index) {
        if (text == field.value_names.substr(index * 4, 3)) {
            return field.min + index;
        }
    }
    return cron_number(text, field.min, field.max);
}

// Reads one element of a list: `5`, `1-5`, `1-5/2`, `5/2`, `*` or `*/2`.
std::optional<CronExpression::Values> cron_range(std::string_view text, CronField const& field)
{
    std::size_t const slash = text.find('/');
    std::string_view const range = text.substr(0, slash);
    std::size_t const dash = range.find('-');
    std::optional<unsigned> first = field.min;
    std::optional<unsigned> last = field.max;
    if (range != "*") {
        first = cron_value(range.substr(0, dash), field);
        last = dash == range.npos ? first : cron_value(range.substr(dash + 1), field);
    }
    if (!first || !last) {
        return std::nullopt;
    }
    if (range != "*" && dash == range.npos && slash != text.npos) {
        // `5/2` runs to the end of the field, which for the days of the week is Saturday.
        last = std::max(*first, field.max == last_sunday ? last_sunday - 1 : field.max);
    } else if (field.max == last_sunday && *first > 0 && *last == 0) {
        last = last_sunday;
    }
    // A step that is longer than its range is a mistake, as in `*/90` for every 90 minutes.
    std::optional<unsigned> const step =
        slash == text.npos ? 1 : cron_number(text.substr(slash + 1), 1, *last - *first + 1);
    if (*first > *last || !step) {
        return std::nullopt;
    }
    CronExpression::Values values;
    for (unsigned value = *first; value <= *last; value += *step) {
        values.set(value);
    }
    return values;
}

std::optional<CronExpression::Values> cron_list(std::string const& text, CronField const& field)
{
    CronExpression::Values values;
    std::istringstream elements(text + ',');
    for (std::string element; std::getline(elements, element, ',');) {
        auto const range = cron_range(element, field);
        if (!range) {
            return std::nullopt;
        }
        values |= *range;
    }
    return values;
}

DecodeError cron_error(std::string_view text, std::string_view problem)
{
    return DecodeError{DecodeError::Invalid{
        {}, String(fmt::format("'{}' is not a valid cron expression: {}", text, problem))}};
}

} // namespace

Result<CronExpression, DecodeError> CronExpression::parse(std::string_view text)
{
    std::vector<std::string> const words = split_cron_fields(text);
    if (words.size() != cron_fields.size()) {
        return cron_error(text, "it must have five fields; write the minute, hour, day of the "
                                "month, month and day of the week, as in '30 2 * * mon-fri'");
    }
    CronExpression made;
    std::array const targets{&made.minutes_, &made.hours_, &made.days_, &made.months_,
                             &made.weekdays_};
    for (std::size_t i = 0; i < words.size(); ++i) {
        CronField const& field = cron_fields[i];
        std::optional<Values> const values = cron_list(words[i], field);
        if (!values) {
            return cron_error(text,
                              fmt::format("the {} cannot be '{}'; write values from {} to {}, "
                                          "as in 5 or 1,3 or 1-5 or */2",
                                          field.name, words[i], field.min, field.max));
        }
        *targets[i] = *values;
    }
    if (made.weekdays_[last_sunday]) {
        made.weekdays_.set(0);
    }
    made.needs_only_one_day_field_ = !words[2].starts_with('*') && !words[4].starts_with('*');
    if (!made.has_possible_date()) {
        return cron_error(text, "none of its months has such a day; choose an earlier day");
    }
    return made;
}

// Every date falls on every day of the week sooner or later, so only the months can rule it out.
bool CronExpression::has_possible_date() const
{
    for (unsigned month = 1; month <= 12; ++month) {
        for (unsigned day = 1; day <= 31; ++day) {
            if (months_[month] && days_[day] &&
                (std::chrono::month(month) / std::chrono::day(day)).ok()) {
                return true;
            }
        }
    }
    return needs_only_one_day_field_;
}

bool CronExpression::matches(std::chrono::local_days day) const
{
    std::chrono::year_month_day const date(day);
    bool const has_day = days_[static_cast<unsigned>(date.day())];
    bool const has_weekday = weekdays_[std::chrono::weekday(day).c_encoding()];
    return months_[static_cast<unsigned>(date.month())] &&
           (needs_only_one_day_field_ ? has_day || has_weekday : has_day && has_weekday);
}

LocalTime CronExpression::next_after(LocalTime time) const
{
    namespace chrono = std::chrono;
    // Returns the distance to the next allowed value, or else to the end of the field.
    auto const gap = [](Values allowed, std::size_t from, std::size_t end) {
        return std::countr_zero((allowed.to_ullong() | 1ULL << end) >> from);
    };
    LocalTime next = chrono::floor<chrono::minutes>(time) + chrono::minutes(1);
    for (;;) {
        chrono::local_days const day = chrono::floor<chrono::days>(next);
        auto const minute = static_cast<std::size_t>((next - day) / chrono::minutes(1));
        if (!matches(day)) {
            next = day + chrono::days(1);
        } else if (int const hours = gap(hours_, minute / 60, 24)) {
            next = chrono::floor<chrono::hours>(next) + chrono::hours(hours);
        } else if (int const minutes = gap(minutes_, minute % 60, 60)) {
            next += chrono::minutes(minutes);
        } else {
            return next;
        }
    }
}

// -- time zones

namespace {

namespace cctz = absl::time_internal::cctz;

constexpr cctz::civil_second civil_epoch(1970, 1, 1);

// Each part of a zone's name begins with a capital letter. That excludes paths which leave the
// database, and names such as `localtime` whose meaning differs from one machine to the next.
bool is_zone_name(std::string_view name)
{
    bool begins_part = true;
    for (char const c : name) {
        bool const is_capital = c >= 'A' && c <= 'Z';
        bool const may_follow = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ||
                                std::string_view("/_+-").find(c) != std::string_view::npos;
        if (!is_capital && (begins_part || !may_follow)) {
            return false;
        }
        begins_part = c == '/';
    }
    return !begins_part;
}

std::filesystem::path zone_folder()
{
    char const* const folder = std::getenv("TZDIR");
    return folder != nullptr && *folder != '\0' ? folder : "/usr/share/zoneinfo";
}

DecodeError zone_error(std::string const& problem)
{
    return DecodeError{DecodeError::Invalid{{}, String(problem)}};
}

Timestamp timestamp_of(cctz::time_point<cctz::seconds> time)
{
    return Timestamp::from_seconds(time.time_since_epoch().count());
}

} // namespace

Result<TimeZone, DecodeError> TimeZone::load(std::string_view name)
{
    TimeZone loaded;
    if (name == "UTC") {
        return loaded;
    }
    if (!is_zone_name(name)) {
        return zone_error(fmt::format(
            "'{}' is not the name of a time zone; write, for example, Europe/Berlin or UTC", name));
    }
    // The library remembers every name that it has failed to load, so names from a client could
    // fill the memory, and a zone that is installed later would stay unknown.
    std::filesystem::path const folder = zone_folder();
    if (std::error_code error; !std::filesystem::is_regular_file(folder / name, error) ||
                               !cctz::load_time_zone(std::string(name), &loaded.zone_)) {
        return zone_error(
            fmt::format("there is no time zone '{}' in {}; check the name, or install "
                        "or update the package tzdata",
                        name, folder.string()));
    }
    return loaded;
}

LocalTime TimeZone::local_time_of(Timestamp time) const
{
    cctz::time_point<cctz::seconds> const instant(cctz::seconds(time.seconds()));
    return LocalTime(std::chrono::seconds(zone_.lookup(instant).cs - civil_epoch));
}

Instants TimeZone::instants_of(LocalTime time) const
{
    using Lookup = cctz::time_zone::civil_lookup;
    Lookup const found = zone_.lookup(civil_epoch + time.time_since_epoch().count());
    Timestamp const transition = timestamp_of(found.trans);
    if (found.kind == Lookup::SKIPPED) {
        return {Instants::Kind::skipped, transition, transition, transition};
    }
    return {found.kind == Lookup::REPEATED ? Instants::Kind::doubled : Instants::Kind::unique,
            timestamp_of(found.pre), timestamp_of(found.post), transition};
}

// -- schedules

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
