#include "program/duration_option.hpp"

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
constexpr DurationUnit duration_units[] = {{"h", hours(1)},   {"m", minutes(1)},
                                           {"s", seconds(1)}, {"ms", milliseconds(1)},
                                           {"d", days(1)},    {"", milliseconds(1)}};

// Sums and small multiples of such durations cannot overflow.
constexpr Duration max_option_duration = days(50 * 365);

} // namespace

std::optional<Duration> read_duration(std::string const& text)
{
    std::size_t const digits = std::min(text.find_first_not_of("0123456789"), text.size());
    std::optional<std::uint64_t> const count = read_decimal(text.substr(0, digits));
    for (auto const& [suffix, length] : duration_units) {
        if (count && text.substr(digits) == suffix &&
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

CLI::Option* add_duration(CLI::App& app, std::string const& name, Duration& target,
                          std::string const& help)
{
    return app
        .add_option_function<std::string>(
            name, [&target](std::string const& text) { target = *read_duration(text); }, help)
        ->check([](std::string const& text) {
            return read_duration(text)
                       ? std::string()
                       : fmt::format(
                             "'{}' is not a valid duration; write, for example, 500ms or 30s",
                             text);
        })
        ->type_name("TIME")
        ->default_str(std::to_string(target.millis() / 1'000) + 's');
}

} // namespace janus::detail
