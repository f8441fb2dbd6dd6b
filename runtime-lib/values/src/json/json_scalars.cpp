// The values that JSON has no exact form for: times and 128-bit integers.

#include "json/json_place.hpp"

#include <cmath>

#include <fmt/format.h>

namespace janus::detail {

namespace {

constexpr std::int64_t nanoseconds_per_millisecond = 1'000'000;
constexpr std::size_t millisecond_decimals = 6;

/// Below this many milliseconds, which is 11 days, an `f64` keeps all six decimals, because it
/// keeps every decimal number of up to 15 digits.
constexpr std::int64_t max_exact_for_nanos = 1'000'000'000;
/// Below this many milliseconds, which is 278 years, an `f64` tells all microseconds apart.
constexpr std::int64_t max_exact_for_micros = std::int64_t{1} << 43;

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

/// Rounds milliseconds to the finest unit that an `f64` of their size keeps, and returns the result
/// in nanoseconds. Returns none if the number is too large to keep microseconds.
Option<i128> round_milliseconds(double number)
{
    double const whole = std::trunc(number);
    if (!(std::abs(whole) < double{max_exact_for_micros})) {
        return none;
    }
    // Scaling the whole number at once would round it a second time.
    std::int64_t const unit = std::abs(whole) < double{max_exact_for_nanos} ? 1 : 1'000;
    double const units = (number - whole) * static_cast<double>(nanoseconds_per_millisecond / unit);
    return static_cast<i128>(whole) * nanoseconds_per_millisecond + std::llround(units) * unit;
}

/// Returns the nanoseconds in a JSON value that counts milliseconds.
Option<i128> read_milliseconds(JsonValue const& value)
{
    if (Option<std::int64_t> const whole = value.as_int()) {
        return i128{*whole} * nanoseconds_per_millisecond;
    }
    if (Option<double> const number = value.as_number()) {
        return round_milliseconds(*number);
    }
    Option<String> const text = value.as_string();
    return text.is_some() ? parse_milliseconds(text->view()) : Option<i128>();
}

/// A number with a fraction is written in a string unless `round_milliseconds` can restore it.
void write_milliseconds(std::string& out, std::int64_t whole, std::int64_t nanoseconds)
{
    if (nanoseconds == 0) {
        write_number(out, whole);
        return;
    }
    std::string text = fmt::format("{}{}.{:0{}}", nanoseconds < 0 ? "-" : "", std::abs(whole),
                                   std::abs(nanoseconds), millisecond_decimals);
    text.erase(text.find_last_not_of('0') + 1);
    if (std::abs(whole) < (nanoseconds % 1'000 == 0 ? max_exact_for_micros : max_exact_for_nanos)) {
        out += text;
    } else {
        write_json_text(out, text);
    }
}

} // namespace

void write_json_duration(std::string& out, Duration duration)
{
    write_milliseconds(out, duration.millis(),
                       duration.nanoseconds() % nanoseconds_per_millisecond);
}

void write_json_timestamp(std::string& out, Timestamp time)
{
    write_milliseconds(out, time.micros() / 1'000, time.micros() % 1'000 * 1'000);
}

Option<Timestamp> read_json_timestamp(JsonValue const& value)
{
    Option<i128> const count = read_milliseconds(value);
    if (count.is_none() || !fits<std::int64_t>(*count / 1'000)) {
        return none;
    }
    return Timestamp::from_microseconds(static_cast<std::int64_t>(*count / 1'000));
}

Timestamp JsonPlace::timestamp() const
{
    return expect(read_json_timestamp(value), "a number of milliseconds since 1970");
}

u128 JsonPlace::wide_integer(bool is_signed) const
{
    // JavaScript may already have rounded such a number.
    if (std::abs(value.as_number().unwrap_or(0)) >= 0x1p53 && api != nullptr) {
        fail("has more digits than a number of JavaScript can hold; write a u64, i128 or u128 as "
             "a string");
    }
    // `as_int` also takes a whole number that is written like `1.0`.
    String const digits = value.as_int().is_some() ? to_text(*value.as_int())
                                                   : value.as_string().unwrap_or(value.to_text());
    char const* const wanted =
        is_signed ? "an integer of 128 bits" : "an unsigned integer of 128 bits";
    // Smaller types are read in this way for an API.
    return expect(parse_wide_integer(digits.view(), is_signed),
                  is_signed && api != nullptr ? "an integer" : wanted);
}

Duration JsonPlace::duration() const
{
    Option<i128> const count = read_milliseconds(value);
    if (count.is_none() || !fits<std::int64_t>(*count)) {
        is_not("a number of milliseconds, at most 292 years");
    }
    return nanoseconds(static_cast<std::int64_t>(*count));
}

} // namespace janus::detail
