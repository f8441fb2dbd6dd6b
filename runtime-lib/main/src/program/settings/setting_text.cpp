#include "program/settings/setting_text.hpp"

#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <janus/values/text.hpp>

#include "program/duration_option.hpp"
#include "program/number_option.hpp"
#include "program/option_sources.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

using SettingKind = SettingType::Kind;

std::optional<i128> read_integer_setting(SettingType const& type, std::string const& text)
{
    bool const is_negative = text.starts_with('-');
    std::optional<std::uint64_t> const magnitude = read_decimal(text.substr(is_negative ? 1 : 0));
    if (!magnitude) {
        return std::nullopt;
    }
    i128 const number = is_negative ? -i128{*magnitude} : i128{*magnitude};
    return number >= type.min && number <= type.max ? std::optional(number) : std::nullopt;
}

std::optional<double> read_float_setting(SettingType const& type, std::string const& text)
{
    double const limit = type.kind == SettingKind::float32
                             ? double{std::numeric_limits<float>::max()}
                             : std::numeric_limits<double>::max();
    Option<double> const number = String(text).parse_float();
    return number.is_some() && std::abs(*number) <= limit ? std::optional(*number) : std::nullopt;
}

// The case of letters matters only if two names differ in nothing else.
std::optional<i128> read_enum_setting(SettingType const& type, std::string const& text)
{
    std::optional<i128> found;
    for (std::size_t at = 0; at < type.cases.size(); ++at) {
        if (type.cases[at] == text) {
            return i128{at};
        }
        if (String(type.cases[at]).to_ascii_uppercase() == String(text).to_ascii_uppercase()) {
            found = i128{at};
        }
    }
    return found;
}

template <class T> std::optional<SettingScalar> as_setting_scalar(std::optional<T> const& value)
{
    if (!value) {
        return std::nullopt;
    }
    return SettingScalar(std::in_place_type<T>, *value);
}

std::string scalar_toml(SettingType const& type, SettingScalar const& scalar)
{
    std::string const text = setting_text(type, scalar);
    bool const is_bare =
        type.kind == SettingKind::integer
            ? std::get<i128>(scalar) <= INT64_MAX // the limit of TOML
            : std::holds_alternative<bool>(scalar) || std::holds_alternative<double>(scalar);
    return is_bare ? text : toml_quoted(text);
}

} // namespace

std::optional<SettingScalar> read_setting(SettingType const& type, std::string const& text)
{
    switch (type.kind) {
    case SettingKind::boolean:
        return as_setting_scalar(read_flag(text));
    case SettingKind::integer:
        return as_setting_scalar(read_integer_setting(type, text));
    case SettingKind::float32:
    case SettingKind::float64:
        return as_setting_scalar(read_float_setting(type, text));
    case SettingKind::duration:
        return as_setting_scalar(read_duration(text));
    case SettingKind::enumeration:
        return as_setting_scalar(read_enum_setting(type, text));
    case SettingKind::string:
        break;
    }
    return as_setting_scalar(is_utf8(text) ? std::optional(String(text)) : std::nullopt);
}

std::string expected_setting(SettingType const& type)
{
    switch (type.kind) {
    case SettingKind::boolean:
        return "true or false";
    case SettingKind::integer:
        return fmt::format("a whole number from {} to {}", to_text(type.min).view(),
                           to_text(type.max).view());
    case SettingKind::float32:
        return "a number that fits into an f32, such as 0.5";
    case SettingKind::float64:
        return "a finite number, such as 0.5";
    case SettingKind::duration:
        return "a duration, such as 500ms or 30s";
    case SettingKind::enumeration:
        return fmt::format("one of {}", fmt::join(type.cases, ", "));
    case SettingKind::string:
        break;
    }
    return "a string in UTF-8";
}

std::string setting_text(SettingType const& type, SettingScalar const& scalar)
{
    switch (type.kind) {
    case SettingKind::boolean:
        return std::get<bool>(scalar) ? "true" : "false";
    case SettingKind::integer:
        return to_text(std::get<i128>(scalar)).to_std();
    case SettingKind::float32:
        return to_text(static_cast<float>(std::get<double>(scalar))).to_std();
    case SettingKind::float64:
        return to_text(std::get<double>(scalar)).to_std();
    case SettingKind::duration:
        return std::get<Duration>(scalar) == Duration() ? "0s"
                                                        : duration_text(std::get<Duration>(scalar));
    case SettingKind::enumeration:
        return std::string(type.cases.at(static_cast<std::size_t>(std::get<i128>(scalar))));
    case SettingKind::string:
        break;
    }
    return std::get<String>(scalar).to_std();
}

std::string setting_toml(SettingType const& type, SettingScalars const& scalars)
{
    std::vector<std::string> values;
    for (SettingScalar const& scalar : scalars) {
        values.push_back(scalar_toml(type, scalar));
    }
    if (type.count == SettingType::Count::list) {
        return fmt::format("[{}]", fmt::join(values, ", "));
    }
    return values.empty() ? toml_quoted("") : values.front();
}

} // namespace janus::detail
