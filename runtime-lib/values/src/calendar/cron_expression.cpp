#include "calendar/cron_expression.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace janus::detail {

namespace {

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

// Reads one element of a list: `5`, `1-5`, `1-5/2`, `*` or `*/2`.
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
    if (field.max == last_sunday && *first > 0 && *last == 0) {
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
    LocalTime next = chrono::floor<chrono::minutes>(time) + chrono::minutes(1);
    for (;;) {
        chrono::local_days const day = chrono::floor<chrono::days>(next);
        auto const minute = static_cast<std::size_t>((next - day) / chrono::minutes(1));
        if (!matches(day)) {
            next = day + chrono::days(1);
        } else if (!hours_[minute / 60]) {
            next = chrono::floor<chrono::hours>(next) + chrono::hours(1);
        } else if (!minutes_[minute % 60]) {
            next += chrono::minutes(1);
        } else {
            return next;
        }
    }
}

} // namespace janus::detail
