#pragma once
// The 128-bit integers, and concepts for Janus's numeric types.

#include <concepts>
#include <cstdint>
#include <limits>
#include <type_traits>

namespace janus {

/// Janus's `i128`.
__extension__ typedef __int128 i128;
/// Janus's `u128`.
__extension__ typedef unsigned __int128 u128;

/// An integer type of Janus. `bool` and the Unicode character types are excluded.
template <class T>
concept Integer =
    std::same_as<T, i128> || std::same_as<T, u128> ||
    (std::integral<T> && !std::same_as<T, bool> && !std::same_as<T, char32_t> &&
     !std::same_as<T, wchar_t> && !std::same_as<T, char16_t> && !std::same_as<T, char8_t>);

/// An integer or floating-point type.
template <class T>
concept Number = Integer<T> || std::floating_point<T>;

namespace detail {

template <class T> inline constexpr bool is_signed = std::is_signed_v<T>;
template <> inline constexpr bool is_signed<i128> = true;
template <> inline constexpr bool is_signed<u128> = false;

template <class T> struct make_unsigned : std::make_unsigned<T> {};
template <> struct make_unsigned<i128> {
    using type = u128;
};
template <> struct make_unsigned<u128> {
    using type = u128;
};
template <class T> using unsigned_of = typename make_unsigned<T>::type;

template <class T> inline constexpr int width_of = static_cast<int>(sizeof(T) * 8);

/// Returns whether a `char` can hold the number: it is at most U+10FFFF, and is not a surrogate.
constexpr bool is_unicode_scalar(std::uint32_t code)
{
    return code <= 0x10FFFF && (code < 0xD800 || code > 0xDFFF);
}

} // namespace detail

/// The largest value of an integer type, as in `i64.MAX`.
template <Integer T>
inline constexpr T max_of =
    detail::is_signed<T> ? static_cast<T>(static_cast<detail::unsigned_of<T>>(-1) >> 1)
                         : static_cast<T>(-1);
/// The smallest value of an integer type, as in `i64.MIN`.
template <Integer T>
inline constexpr T min_of = detail::is_signed<T> ? static_cast<T>(-max_of<T> - 1) : T{};

} // namespace janus
