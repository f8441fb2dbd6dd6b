// The values that JSON has no exact form for: durations and 128-bit integers.

#include <janus/json_decode.hpp>

#include <cmath>

#include <fmt/format.h>

namespace janus::detail {

namespace {

constexpr std::int64_t nanoseconds_per_millisecond = 1'000'000;
constexpr std::size_t millisecond_decimals = 6;

/// An `f64` keeps every decimal number of up to 15 digits.
constexpr std::int64_t exact_in_double = 1'000'000'000'000'000;

/// Parses an optional `-` and decimal digits into the bits of a 128-bit integer. Returns none if
/// the text is anything else, or if the number is out of range.
Option<u128> parse_wide_integer(std::string_view text, bool is_signed)
{
    bool const negative = text.starts_with('-');
    text.remove_prefix(negative ? 1 : 0);
    u128 magnitude = 0;
    for (char const digit : text) {
        if (digit < '0' || digit > '9' || magnitude > max_of<u128> / 10 ||
            __builtin_add_overflow(magnitude * 10, digit - '0', &magnitude)) {
            return none;
        }
    }
    u128 const max_negative = is_signed ? u128{1} << 127 : 0;
    u128 const max_positive = is_signed ? max_negative - 1 : max_of<u128>;
    if (text.empty() || magnitude > (negative ? max_negative : max_positive)) {
        return none;
    }
    return negative ? -magnitude : magnitude;
}

/// Parses milliseconds with up to six decimals into nanoseconds.
Option<i128> parse_milliseconds(std::string_view text)
{
    std::size_t const point = text.find('.');
    std::string_view const decimals = point == text.npos ? "" : text.substr(point + 1);
    if (decimals.size() > millisecond_decimals || text.find_first_of("0123456789") >= point) {
        return none;
    }
    std::string const digits =
        fmt::format("{}{:0<{}}", text.substr(0, point), decimals, millisecond_decimals);
    return parse_wide_integer(digits, true).map([](u128 bits) { return static_cast<i128>(bits); });
}

} // namespace

void write_json_duration(std::string& out, Duration duration)
{
    std::int64_t const nanoseconds = duration.nanoseconds();
    std::int64_t const fraction = nanoseconds % nanoseconds_per_millisecond;
    if (fraction == 0) {
        write_number(out, duration.millis());
        return;
    }
    std::string text =
        fmt::format("{}{}.{:0{}}", nanoseconds < 0 ? "-" : "", std::abs(duration.millis()),
                    std::abs(fraction), millisecond_decimals);
    text.erase(text.find_last_not_of('0') + 1);
    if (nanoseconds > -exact_in_double && nanoseconds < exact_in_double) {
        out += text;
    } else {
        write_json_text(out, text);
    }
}

u128 JsonPlace::wide_integer(bool is_signed) const
{
    // JavaScript may already have rounded such a number.
    if (std::abs(value.as_number().unwrap_or(0)) >= 0x1p53 && has_api_numbers()) {
        is_not("a string of digits for an integer of this size");
    }
    // `as_int` also takes a whole number that is written like `1.0`.
    String const digits = value.as_int().is_some() ? to_text(*value.as_int())
                                                   : value.as_string().unwrap_or(value.to_text());
    char const* const wanted =
        is_signed ? "an integer of 128 bits" : "an unsigned integer of 128 bits";
    // Smaller types are read in this way for an API.
    return expect(parse_wide_integer(digits.view(), is_signed),
                  is_signed && has_api_numbers() ? "an integer" : wanted);
}

Duration JsonPlace::duration() const
{
    Option<i128> count;
    if (Option<std::int64_t> const whole = value.as_int()) {
        count = i128{*whole} * nanoseconds_per_millisecond;
    } else if (Option<double> const number = value.as_number()) {
        double const rounded = std::round(*number * nanoseconds_per_millisecond);
        if (fits<std::int64_t>(rounded)) {
            count = static_cast<i128>(rounded);
        }
    } else if (Option<String> const text = value.as_string()) {
        count = parse_milliseconds(text->view());
    }
    if (count.is_none() || !fits<std::int64_t>(*count)) {
        is_not("a number of milliseconds, at most 292 years");
    }
    return nanoseconds(static_cast<std::int64_t>(*count));
}

} // namespace janus::detail
