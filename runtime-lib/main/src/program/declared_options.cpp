// Reads and writes durations, adds each OptionSpec to CLI11, and suggests the nearest option for a
// misspelt name.

#include "program/declared_options.hpp"

#include <algorithm>
#include <map>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "program/number_option.hpp"

namespace janus::detail {

namespace {

struct DurationUnit {
    std::string_view suffix;
    Duration length;
};

// `duration_text` uses the first unit that fits, so that two days are written as 48h.
constexpr DurationUnit duration_units[] = {
    {"h", hours(1)}, {"m", minutes(1)}, {"s", seconds(1)}, {"ms", milliseconds(1)}, {"d", days(1)}};

// Sums and small multiples of such durations cannot overflow.
constexpr Duration max_option_duration = days(50 * 365);

} // namespace

std::optional<Duration> read_duration(std::string const& text)
{
    std::size_t const digits = std::min(text.find_first_not_of("0123456789"), text.size());
    std::optional<std::uint64_t> const count = read_decimal(text.substr(0, digits));
    for (auto const& [suffix, length] : duration_units) {
        if (count && (text.substr(digits) == suffix || text == "0") &&
            *count <= static_cast<std::uint64_t>(divide(max_option_duration, length))) {
            return length * static_cast<std::int64_t>(*count);
        }
    }
    return std::nullopt;
}

std::string duration_text(Duration time)
{
    for (auto const& [suffix, length] : duration_units) {
        if (remainder(time, length) == Duration()) {
            return fmt::format("{}{}", divide(time, length), suffix);
        }
    }
    return fmt::format("{}ms", time.millis());
}

// -- options and their names

namespace {

// Adds an option that stores a duration in `target`, whose present value is the default.
CLI::Option* add_duration(CLI::App& app, std::string const& name, Duration& target,
                          std::string const& help)
{
    return app
        .add_option_function<std::string>(
            name, [&target](std::string const& text) { target = *read_duration(text); }, help)
        ->check([](std::string const& text) {
            return read_duration(text)
                       ? std::string()
                       : fmt::format("'{}' is not a duration with a unit, such as 500ms or 30s",
                                     text);
        })
        ->type_name("TIME")
        ->default_str(target.millis() % 1'000 == 0 ? fmt::format("{}s", target.millis() / 1'000)
                                                   : duration_text(target));
}

// Adds an option whose values are separated by commas, or are an array in janus.toml.
CLI::Option* add_list(CLI::App& app, std::string const& name, List<String>& target,
                      std::string const& help)
{
    auto const assign = [&target](std::vector<std::string> const& values) {
        for (std::string const& value : values) {
            target.push(value);
        }
    };
    return app.add_option_function<std::vector<std::string>>(name, assign, help)
        ->delimiter(',')
        ->allow_extra_args(false);
}

CLI::Option* add_target(CLI::App& app, OptionSpec const& spec)
{
    if (auto const* const flag = std::get_if<bool*>(&spec.target)) {
        return app.add_flag(spec.name, **flag, spec.help);
    }
    if (auto const* const text = std::get_if<std::string*>(&spec.target)) {
        return app.add_option(spec.name, **text, spec.help);
    }
    if (auto const* const time = std::get_if<Duration*>(&spec.target)) {
        return add_duration(app, spec.name, **time, spec.help);
    }
    if (auto const* const list = std::get_if<List<String>*>(&spec.target)) {
        return add_list(app, spec.name, **list, spec.help);
    }
    if (auto const* const number = std::get_if<NumberTarget>(&spec.target)) {
        return add_number(app, spec.name, {number->min, number->max}, number->assign)
            ->description(spec.help);
    }
    return app.add_option_function<std::string>(spec.name, std::get<TextTarget>(spec.target),
                                                spec.help);
}

void add_declared_option(CLI::App& app, OptionSpec const& spec)
{
    CLI::Option& option = *add_target(app, spec)->group(spec.group);
    if (!spec.value_name.empty()) {
        option.type_name(spec.value_name);
    }
    if (spec.trims_spaces) {
        option.transform(
            [](std::string const& text) { return String(text).trim_ascii().to_std(); });
    }
    if (spec.problem_with != nullptr) {
        option.check(spec.problem_with);
    }
    if (!spec.choices.empty()) {
        option.check(CLI::IsMember(spec.choices).description(""));
    }
    if (!spec.default_text.empty()) {
        option.default_str(spec.default_text);
    }
    if (!spec.excludes.empty()) {
        option.excludes(app.get_option(spec.excludes));
    }
}

// Returns the optimal string alignment distance: the number of insertions, deletions, substitutions
// and swaps of neighbouring characters that turn `left` into `right`.
std::size_t option_distance(std::string_view left, std::string_view right)
{
    std::vector table(left.size() + 1, std::vector<std::size_t>(right.size() + 1));
    for (std::size_t i = 0; i <= left.size(); ++i) {
        for (std::size_t j = 0; j <= right.size(); ++j) {
            if (i == 0 || j == 0) {
                table[i][j] = i + j;
                continue;
            }
            std::size_t const substitution = left[i - 1] == right[j - 1] ? 0 : 1;
            table[i][j] = std::min(
                {table[i - 1][j] + 1, table[i][j - 1] + 1, table[i - 1][j - 1] + substitution});
            if (i > 1 && j > 1 && left[i - 1] == right[j - 2] && left[i - 2] == right[j - 1]) {
                table[i][j] = std::min(table[i][j], table[i - 2][j - 2] + 1);
            }
        }
    }
    return table[left.size()][right.size()];
}

} // namespace

void add_options(CLI::App& app, std::vector<OptionSpec> const& specs)
{
    std::multimap<int, OptionSpec const*> by_position;
    for (OptionSpec const& spec : specs) {
        by_position.emplace(spec.position, &spec);
    }
    for (auto const& entry : by_position) {
        add_declared_option(app, *entry.second);
    }
}

std::string suggest_option(std::string_view name, std::vector<std::string> const& known)
{
    std::string nearest;
    // Allow one edit for every four characters, but at least one and at most three.
    std::size_t limit = std::clamp<std::size_t>(name.size() / 4, 1, 3) + 1;
    for (std::string const& candidate : known) {
        if (std::size_t const distance = option_distance(name, candidate); distance < limit) {
            limit = distance;
            nearest = candidate;
        }
    }
    return nearest.empty() ? "" : fmt::format("; did you mean '{}'?", nearest);
}

} // namespace janus::detail
