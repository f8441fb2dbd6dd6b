#pragma once
// Classes and cases of characters, with the names and the meaning that they have in Rust. Any
// thread may use them.

#include <cstdint>
#include <source_location>

#include <janus/option.hpp>

namespace janus::characters {

constexpr bool is_ascii(char32_t c)
{
    return c < 0x80;
}
constexpr bool is_ascii_digit(char32_t c)
{
    return c >= '0' && c <= '9';
}
constexpr bool is_ascii_uppercase(char32_t c)
{
    return c >= 'A' && c <= 'Z';
}
constexpr bool is_ascii_lowercase(char32_t c)
{
    return c >= 'a' && c <= 'z';
}
constexpr bool is_ascii_alphabetic(char32_t c)
{
    return is_ascii_uppercase(c) || is_ascii_lowercase(c);
}
constexpr bool is_ascii_alphanumeric(char32_t c)
{
    return is_ascii_alphabetic(c) || is_ascii_digit(c);
}
constexpr bool is_ascii_hexdigit(char32_t c)
{
    return is_ascii_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}
constexpr bool is_ascii_punctuation(char32_t c)
{
    return c >= '!' && c <= '~' && !is_ascii_alphanumeric(c);
}
constexpr bool is_ascii_whitespace(char32_t c)
{
    return c == ' ' || c == '\t' || c == '\n' || c == '\f' || c == '\r';
}
constexpr char32_t to_ascii_uppercase(char32_t c)
{
    return is_ascii_lowercase(c) ? c - U'a' + U'A' : c;
}
constexpr char32_t to_ascii_lowercase(char32_t c)
{
    return is_ascii_uppercase(c) ? c - U'A' + U'a' : c;
}
constexpr std::uint8_t byte_to_ascii_uppercase(std::uint8_t byte)
{
    return static_cast<std::uint8_t>(to_ascii_uppercase(byte));
}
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

// Beyond ASCII, the remaining functions use the Unicode tables of the C library's locale C.UTF-8,
// whatever locale the program has chosen. They panic if the system lacks that locale.

/// Returns whether `c` is a letter. The C library counts the digits of other scripts as letters.
bool is_alphabetic(char32_t c);
bool is_alphanumeric(char32_t c);
bool is_uppercase(char32_t c);
bool is_lowercase(char32_t c);
/// Returns the other case of `c` if that is a single character, and otherwise `c`.
char32_t to_uppercase(char32_t c);
char32_t to_lowercase(char32_t c);

} // namespace janus::characters
