#include <janus/values/text.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>

#include <fmt/format.h>
#include <janus/values/basic_map.hpp>

#include "values/utf8.hpp"

namespace janus::detail {

void write_unsigned(std::string& out, u128 value)
{
    char digits[40];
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

void panic_secret_key(std::source_location where)
{
    panic("P001", "key not found: " + std::string(secret_mask), where);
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

} // namespace janus::detail
