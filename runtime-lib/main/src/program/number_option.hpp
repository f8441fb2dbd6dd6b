#pragma once
// Options whose value is a number. CLI11 must not convert them, because its rules depend on its
// version: it reads `010` as 8, and version 2.7 reads `0,5` as 5.

#include <charconv>
#include <concepts>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

namespace janus::detail {

/// Returns the number that `text` spells in decimal digits alone, or nothing.
inline std::optional<std::uint64_t> read_decimal(std::string const& text)
{
    std::uint64_t number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    bool const is_whole = error == std::errc() && end == text.data() + text.size();
    return is_whole ? std::optional(number) : std::nullopt;
}

/// The values that an option takes, including both ends.
struct NumberRange {
    std::uint64_t min = 0;
    std::uint64_t max = UINT64_MAX;
};

/// Adds an option that takes a decimal number in `range` and passes the number to `assign`.
inline CLI::Option* add_number(CLI::App& app, std::string const& name, NumberRange range,
                               std::function<void(std::uint64_t)> assign)
{
    return app
        .add_option_function<std::string>(
            name, [assign](std::string const& text) { assign(*read_decimal(text)); })
        ->check([range](std::string const& text) {
            auto const number = read_decimal(text);
            return number && *number >= range.min && *number <= range.max
                       ? std::string()
                       : fmt::format("'{}' is not a whole number from {} to {}", text, range.min,
                                     range.max);
        })
        ->type_name("COUNT");
}

/// Adds an option that stores a decimal number from 0 to the maximum of `Number` in `target`.
template <std::integral Number>
CLI::Option* add_number(CLI::App& app, std::string const& name, Number& target,
                        std::string const& help)
{
    auto const assign = [&target](std::uint64_t number) { target = static_cast<Number>(number); };
    return add_number(app, name, {0, std::numeric_limits<Number>::max()}, assign)
        ->description(help);
}

} // namespace janus::detail
