// Writes numbers, quoted strings and bytes as text, and applies the format specifiers of
// interpolated strings. <janus/values/text/text.hpp> builds the text of all other values from
// these.

#include <algorithm>
#include <charconv>
#include <cmath>
#include <string>

#include <fmt/format.h>

#include <janus/values/collections/basic_map.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/text/format.hpp>
#include <janus/values/text/text.hpp>

#include "values/utf8.hpp"

namespace janus::detail {

void write_unsigned(std::string& out, u128 value)
{
    char digits[40]; // 128 bits have at most 39 decimal digits
    char* at = digits + sizeof digits;
    for (; value > UINT64_MAX; value /= 10) {
        *--at = static_cast<char>('0' + static_cast<int>(value % 10));
    }
    auto low = static_cast<std::uint64_t>(value); // Dividing 64 bits is much faster.
    do {
        *--at = static_cast<char>('0' + static_cast<int>(low % 10));
        low /= 10;
    } while (low != 0);
    out.append(at, static_cast<std::size_t>(digits + sizeof digits - at));
}

void write_signed(std::string& out, i128 value)
{
    if (value < 0) {
        out += '-';
        write_unsigned(out, -static_cast<u128>(value));
    } else {
        write_unsigned(out, static_cast<u128>(value));
    }
}

namespace {

// Writes the shortest digits that read back as the same float. Numbers from 0.0001 to below 1e16
// have no exponent and at least one decimal. The form is chosen here because that of fmt depends
// on its version.
template <class F> void write_shortest(std::string& out, F value)
{
    if (std::isnan(value)) {
        out += "nan";
        return;
    }
    if (std::signbit(value)) {
        out += '-';
    }
    if (std::isinf(value)) {
        out += "inf";
        return;
    }
    char text[32];
    char* const end =
        std::to_chars(text, text + sizeof text, std::abs(value), std::chars_format::scientific).ptr;
    char* const mark = std::find(text, end, 'e');
    int exponent = 0;
    std::from_chars(mark + (mark[1] == '+' ? 2 : 1), end, exponent);
    if (exponent < -4 || exponent >= 16) {
        out.append(text, end);
        return;
    }
    std::string_view const digits(text, std::remove(text, mark, '.'));
    if (exponent < 0) {
        out.append("0.").append(static_cast<std::size_t>(-exponent - 1), '0').append(digits);
        return;
    }
    auto const whole = static_cast<std::size_t>(exponent + 1);
    if (whole < digits.size()) {
        out.append(digits.substr(0, whole)).append(".").append(digits.substr(whole));
    } else {
        out.append(digits).append(whole - digits.size(), '0').append(".0");
    }
}

void write_escaped(std::string& out, unsigned char byte)
{
    switch (byte) {
    case '"':
        out += "\\\"";
        break;
    case '\\':
        out += "\\\\";
        break;
    case '\n':
        out += "\\n";
        break;
    case '\r':
        out += "\\r";
        break;
    case '\t':
        out += "\\t";
        break;
    case '\0':
        out += "\\0";
        break;
    default:
        if (byte < 0x20 || byte == 0x7F) {
            fmt::format_to(std::back_inserter(out), "\\x{:02X}", byte);
        } else {
            out += static_cast<char>(byte);
        }
    }
}

} // namespace

void write_float(std::string& out, double value)
{
    write_shortest(out, value);
}

void write_float(std::string& out, float value)
{
    write_shortest(out, value);
}

void write_quoted(std::string& out, std::string_view text)
{
    out += '"';
    std::size_t written = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        auto const byte = static_cast<unsigned char>(text[at]);
        if (byte < 0x20 || byte == 0x7F || byte == '"' || byte == '\\') {
            write_escaped(out.append(text, written, at - written), byte);
            written = at + 1;
        }
    }
    out.append(text, written) += '"';
}

void write_bytes(std::string& out, std::string_view bytes)
{
    out += "b\"";
    for (char const byte : bytes) {
        auto const value = static_cast<unsigned char>(byte);
        if (value >= 0x80) {
            fmt::format_to(std::back_inserter(out), "\\x{:02X}", value);
        } else {
            write_escaped(out, value);
        }
    }
    out += '"';
}

void panic_secret_key(std::source_location where)
{
    panic("P001", "key not found: " + std::string(secret_mask), where);
}

// -- format specifiers

namespace {

// A parsed format specifier; see `format_text`. A `char` that is 0 and `digits` of -1 are absent.
struct Spec {
    char fill = ' ';
    char align = 0;
    bool zero = false;
    std::size_t width = 0;
    int digits = -1;
    char type = 0;
};

// The number of decimals if the specifier has none, as in `printf`.
constexpr int default_decimals = 6;

bool is_align(char c)
{
    return c == '<' || c == '>' || c == '^';
}

// Consumes at most four leading digits, which is enough for any sensible width.
int take_number(std::string_view& rest)
{
    int number = 0;
    int count = 0;
    while (!rest.empty() && rest[0] >= '0' && rest[0] <= '9' && count < 4) {
        number = number * 10 + (rest[0] - '0');
        rest.remove_prefix(1);
        ++count;
    }
    return number;
}

Spec parse_spec(std::string_view text)
{
    Spec spec;
    std::string_view rest = text;
    if (rest.size() >= 2 && is_align(rest[1])) {
        spec.fill = rest[0];
        spec.align = rest[1];
        rest.remove_prefix(2);
    } else if (!rest.empty() && is_align(rest[0])) {
        spec.align = rest[0];
        rest.remove_prefix(1);
    }
    if (!rest.empty() && rest[0] == '0') {
        spec.zero = true;
    }
    spec.width = static_cast<std::size_t>(take_number(rest));
    if (!rest.empty() && rest[0] == '.') {
        rest.remove_prefix(1);
        spec.digits = take_number(rest);
    }
    if (!rest.empty() && std::string_view("dfexXbos").find(rest[0]) != std::string_view::npos) {
        spec.type = rest[0];
        rest.remove_prefix(1);
    }
    if (!rest.empty()) {
        panic("P004", fmt::format("invalid format specification '{}'", text));
    }
    return spec;
}

// Pads the text to the width, which counts characters. `natural_align` applies if the specifier has
// no alignment.
String padded(std::string text, Spec const& spec, char natural_align)
{
    std::size_t size = 0;
    for (char const byte : text) {
        size += begins_character(byte) ? 1 : 0;
    }
    if (size >= spec.width) {
        return String(text);
    }
    std::size_t const padding_size = spec.width - size;
    if (spec.zero && spec.align == 0 && natural_align == '>') {
        std::size_t const sign = !text.empty() && text[0] == '-' ? 1 : 0;
        return String(text.insert(sign, padding_size, '0'));
    }
    char const align = spec.align != 0 ? spec.align : natural_align;
    std::size_t const left = align == '<' ? 0 : align == '>' ? padding_size : padding_size / 2;
    text.insert(0, left, spec.fill);
    text.append(padding_size - left, spec.fill);
    return String(text);
}

std::string digits_of(u128 magnitude, unsigned base, char const* digits)
{
    std::string text;
    do {
        text.insert(text.begin(), digits[static_cast<unsigned>(magnitude % base)]);
        magnitude /= base;
    } while (magnitude != 0);
    return text;
}

std::string with_decimals(std::string const& whole, std::string fraction, std::size_t decimals)
{
    fraction.resize(decimals, '0');
    return decimals == 0 ? whole : whole + '.' + fraction;
}

// Writes an integer as `1.5e+03` from its digits, because a `double` would lose some of them. A tie
// is rounded to an even digit, as for a float.
std::string with_exponent(std::string digits, std::size_t decimals)
{
    std::size_t exponent = digits.size() - 1;
    if (std::size_t at = decimals + 1; at < digits.size()) {
        bool const is_tie = digits[at] == '5' && digits.find_last_not_of('0') == at;
        if (is_tie ? (digits[at - 1] - '0') % 2 == 1 : digits[at] >= '5') {
            for (; at > 0 && digits[at - 1] == '9'; --at) {
                digits[at - 1] = '0';
            }
            if (at == 0) {
                digits.insert(0, 1, '1');
                ++exponent;
            } else {
                ++digits[at - 1];
            }
        }
    }
    return fmt::format("{}e+{:02}", with_decimals(digits.substr(0, 1), digits.substr(1), decimals),
                       exponent);
}

} // namespace

String format_integer(bool negative, u128 magnitude, std::string_view text)
{
    Spec const spec = parse_spec(text);
    if (spec.type == 'f' || spec.type == 'e' || spec.digits >= 0) {
        std::size_t const decimals =
            static_cast<std::size_t>(spec.digits >= 0 ? spec.digits : default_decimals);
        std::string const digits = digits_of(magnitude, 10, "0123456789");
        std::string const number = spec.type == 'e' ? with_exponent(digits, decimals)
                                                    : with_decimals(digits, "", decimals);
        return padded((negative ? "-" : "") + number, spec, '>');
    }
    unsigned const base = spec.type == 'x' || spec.type == 'X' ? 16
                          : spec.type == 'b'                   ? 2
                          : spec.type == 'o'                   ? 8
                                                               : 10;
    char const* const digits = spec.type == 'X' ? "0123456789ABCDEF" : "0123456789abcdef";
    return padded((negative ? "-" : "") + digits_of(magnitude, base, digits), spec, '>');
}

String format_float(double value, std::string_view text)
{
    Spec const spec = parse_spec(text);
    if (!std::isfinite(value)) {
        return padded(to_text(value).to_std(),
                      Spec{.fill = spec.fill, .align = spec.align, .width = spec.width}, '>');
    }
    if (spec.type == 'e') {
        return padded(
            fmt::format("{:.{}e}", value, spec.digits >= 0 ? spec.digits : default_decimals), spec,
            '>');
    }
    if (spec.digits >= 0 || spec.type == 'f') {
        return padded(
            fmt::format("{:.{}f}", value, spec.digits >= 0 ? spec.digits : default_decimals), spec,
            '>');
    }
    return padded(to_text(value).to_std(), spec, '>');
}

// A precision such as `.3` truncates a string to that many characters.
String format_string(std::string_view value, std::string_view text)
{
    Spec const spec = parse_spec(text);
    if (spec.digits >= 0) {
        std::size_t size = 0;
        for (int left = spec.digits; size < value.size(); ++size) {
            if (begins_character(value[size]) && left-- == 0) {
                break;
            }
        }
        value = value.substr(0, size);
    }
    return padded(std::string(value), spec, '<');
}

} // namespace janus::detail
