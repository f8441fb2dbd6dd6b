#include "semantics/check/messages/cron_literal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <set>
#include <sstream>
#include <vector>

namespace janus::semantics {

namespace {

struct CronField {
    std::string_view name;
    int min;
    int max;
    std::string_view value_names = {}; // three letters and a space for each value, from `min` on
};

constexpr std::array<CronField, 5> cron_fields{
    {{"minute", 0, 59},
     {"hour", 0, 23},
     {"day of the month", 1, 31},
     {"month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec "},
     {"day of the week", 0, 7, "sun mon tue wed thu fri sat "}}};
constexpr int last_sunday = 7; // Sunday is both 0 and 7

constexpr std::array<std::string_view, 5> cron_shorthands{"@hourly", "@daily", "@weekly",
                                                          "@monthly", "@yearly"};

std::optional<int> cron_number(std::string_view text, int min, int max)
{
    int number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    bool const is_number =
        error == std::errc() && end == text.data() + text.size() && text[0] != '-';
    return is_number && number >= min && number <= max ? std::optional(number) : std::nullopt;
}

std::optional<int> cron_value(std::string_view text, CronField const& field)
{
    for (std::size_t at = 0; at < field.value_names.size(); at += 4) {
        if (text == field.value_names.substr(at, 3)) {
            return field.min + static_cast<int>(at / 4);
        }
    }
    return cron_number(text, field.min, field.max);
}

/// Adds the values of `5`, `1-5`, `1-5/2`, `*` or `*/2`. Returns false if the text is none of
/// those.
bool add_cron_range(std::string_view text, CronField const& field, std::set<int>& values)
{
    std::size_t const slash = text.find('/');
    std::string_view const range = text.substr(0, slash);
    std::size_t const dash = range.find('-');
    std::optional<int> first = field.min;
    std::optional<int> last = field.max;
    if (range != "*") {
        first = cron_value(range.substr(0, dash), field);
        last = dash == range.npos ? first : cron_value(range.substr(dash + 1), field);
    }
    if (!first || !last) {
        return false;
    }
    if (field.max == last_sunday && *first > 0 && *last == 0) {
        last = last_sunday;
    }
    std::optional<int> const step =
        slash == text.npos ? 1 : cron_number(text.substr(slash + 1), 1, *last - *first + 1);
    if (*first > *last || !step) {
        return false;
    }
    for (int value = *first; value <= *last; value += *step) {
        values.insert(value);
    }
    return true;
}

bool has_possible_date(std::set<int> const& days, std::set<int> const& months)
{
    constexpr std::array max_days{31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    return std::ranges::any_of(months, [&](int month) {
        return *days.begin() <= max_days[static_cast<std::size_t>(month - 1)];
    });
}

} // namespace

std::optional<CronProblem> find_cron_problem(std::string_view text)
{
    std::string lower(text);
    for (char& c : lower) {
        c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
    if (std::ranges::count(cron_shorthands, lower) != 0) {
        return std::nullopt;
    }
    std::vector<std::string> words;
    std::istringstream stream(lower);
    for (std::string word; stream >> word;) {
        words.push_back(word);
    }
    if (words.size() != cron_fields.size()) {
        return CronProblem{"it must have five fields",
                           "write the minute, hour, day of the month, month and day of the week, "
                           "as in '30 2 * * mon-fri'"};
    }
    std::array<std::set<int>, cron_fields.size()> values;
    for (std::size_t i = 0; i < words.size(); ++i) {
        CronField const& field = cron_fields[i];
        std::istringstream elements(words[i] + ',');
        for (std::string element; std::getline(elements, element, ',');) {
            if (!add_cron_range(element, field, values[i])) {
                return CronProblem{
                    fmt::format("the {} cannot be '{}'", field.name, words[i]),
                    fmt::format("write values from {} to {}, as in 5 or 1,3 or 1-5 or */2",
                                field.min, field.max)};
            }
        }
    }
    // A day of the week is an alternative to the day of the month, unless it begins with `*`.
    if (words[4].starts_with('*') && !has_possible_date(values[2], values[3])) {
        return CronProblem{"none of its months has such a day", "choose an earlier day"};
    }
    return std::nullopt;
}

} // namespace janus::semantics
