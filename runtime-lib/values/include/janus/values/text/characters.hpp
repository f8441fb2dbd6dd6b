#pragma once
// Classification and case conversion of characters, with the names and meanings that they have in
// Rust. Any thread may call these functions.

#include <cstdint>
#include <source_location>

#include <janus/option.hpp>

/// Classifies characters and converts their case.
namespace janus::characters {

/// Returns whether `c` is below U+0080.
constexpr bool is_ascii(char32_t c)
{
    return c < 0x80;
}
/// Returns whether `c` is one of `0` to `9`.
constexpr bool is_ascii_digit(char32_t c)
{
    return c >= '0' && c <= '9';
}
/// Returns whether `c` is one of `A` to `Z`.
constexpr bool is_ascii_uppercase(char32_t c)
{
    return c >= 'A' && c <= 'Z';
}
/// Returns whether `c` is one of `a` to `z`.
constexpr bool is_ascii_lowercase(char32_t c)
{
    return c >= 'a' && c <= 'z';
}
/// Returns whether `c` is an ASCII letter.
constexpr bool is_ascii_alphabetic(char32_t c)
{
    return is_ascii_uppercase(c) || is_ascii_lowercase(c);
}
/// Returns whether `c` is an ASCII letter or digit.
constexpr bool is_ascii_alphanumeric(char32_t c)
{
    return is_ascii_alphabetic(c) || is_ascii_digit(c);
}
/// Returns whether `c` is a hexadecimal digit of either case.
constexpr bool is_ascii_hexdigit(char32_t c)
{
    return is_ascii_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}
/// Returns whether `c` is a visible ASCII character other than a letter or digit.
constexpr bool is_ascii_punctuation(char32_t c)
{
    return c >= '!' && c <= '~' && !is_ascii_alphanumeric(c);
}
/// Returns whether `c` is a space, tab, line feed, form feed or carriage return.
constexpr bool is_ascii_whitespace(char32_t c)
{
    return c == ' ' || c == '\t' || c == '\n' || c == '\f' || c == '\r';
}
/// Converts an ASCII letter to upper case, and returns any other character unchanged.
constexpr char32_t to_ascii_uppercase(char32_t c)
{
    return is_ascii_lowercase(c) ? c - U'a' + U'A' : c;
}
/// Converts an ASCII letter to lower case, and returns any other character unchanged.
constexpr char32_t to_ascii_lowercase(char32_t c)
{
    return is_ascii_uppercase(c) ? c - U'A' + U'a' : c;
}
/// Applies `to_ascii_uppercase` to a byte.
constexpr std::uint8_t byte_to_ascii_uppercase(std::uint8_t byte)
{
    return static_cast<std::uint8_t>(to_ascii_uppercase(byte));
}
/// Applies `to_ascii_lowercase` to a byte.
constexpr std::uint8_t byte_to_ascii_lowercase(std::uint8_t byte)
{
    return static_cast<std::uint8_t>(to_ascii_lowercase(byte));
}

/// Returns the value of `c` as a digit: `0` to `9`, and then ASCII letters of either case. Panics
/// with P004 unless `radix` lies between 2 and 36.
Option<std::int64_t> to_digit(char32_t c, std::int64_t radix = 10,
                              std::source_location where = std::source_location::current());
/// Returns whether `to_digit` returns a value.
bool is_digit(char32_t c, std::int64_t radix,
              std::source_location where = std::source_location::current());

/// Returns whether `c` has the Unicode property White_Space.
bool is_whitespace(char32_t c);
/// Returns whether `c` is in one of the Unicode categories Nd, Nl and No.
bool is_numeric(char32_t c);
/// Returns whether `c` is in the Unicode category Cc.
constexpr bool is_control(char32_t c)
{
    return c < 0x20 || (c >= 0x7F && c <= 0x9F);
}

// The remaining functions use the runtime's own Unicode tables, and do not depend on the locale.

/// Returns whether `c` has the Unicode property Alphabetic.
bool is_alphabetic(char32_t c);
/// Returns whether `c` is alphabetic or numeric.
bool is_alphanumeric(char32_t c);
/// Returns whether `c` has the Unicode property Uppercase.
bool is_uppercase(char32_t c);
/// Returns whether `c` has the Unicode property Lowercase.
bool is_lowercase(char32_t c);
/// Returns the simple (single-character) uppercase mapping of `c`, or `c` if it has none.
char32_t to_uppercase(char32_t c);
/// Returns the simple (single-character) lowercase mapping of `c`, or `c` if it has none.
char32_t to_lowercase(char32_t c);

} // namespace janus::characters
