#pragma once
// Checked arithmetic, Janus's `+ - * / % ** << >> as`. A panic reports the caller's location.
// Floats follow IEEE 754 and never panic. Any thread and constant expressions may use it.
//
// The panic comes last in each function, because only then does g++ 12 inline a recursive caller as
// well as it does without the check.

#include <concepts>
#include <cstdint>
#include <source_location>
#include <type_traits>
#include <utility>

#include <janus/values/arithmetic/integer_types.hpp>
#include <janus/values/panic.hpp>

namespace janus {

namespace detail {

[[noreturn, gnu::cold]] void panic_overflow(char const* operation, std::source_location where);
[[noreturn, gnu::cold]] void panic_zero_division(std::source_location where);
[[noreturn, gnu::cold]] void panic_shift(long long amount, int width, std::source_location where);
[[noreturn, gnu::cold]] void panic_convert(std::source_location where);
double float_remainder(double a, double b);
float float_remainder(float a, float b);
double float_power(double base, double exponent);

/// The source location that a panic reports.
using Place = std::source_location;

} // namespace detail

/// Returns `a + b`. Panics with P002 if an integer overflows.
template <Number T>
constexpr T add(T a, std::type_identity_t<T> b, detail::Place where = detail::Place::current())
{
    if constexpr (std::floating_point<T>) {
        return a + b;
    } else {
        T result{};
        if (!__builtin_add_overflow(a, b, &result)) [[likely]] {
            return result;
        }
        detail::panic_overflow("+", where);
    }
}

/// Adds two values of a class that checks its own arithmetic, so that `sum` works for `Duration`.
template <class T>
constexpr auto add(T a, T b, detail::Place where = detail::Place::current())
    -> decltype(a.plus(b, where))
{
    return a.plus(b, where);
}

/// Returns `a - b`. Panics with P002 if an integer overflows.
template <Number T>
constexpr T subtract(T a, std::type_identity_t<T> b, detail::Place where = detail::Place::current())
{
    if constexpr (std::floating_point<T>) {
        return a - b;
    } else {
        T result{};
        if (!__builtin_sub_overflow(a, b, &result)) [[likely]] {
            return result;
        }
        detail::panic_overflow("-", where);
    }
}

/// Returns `a * b`. Panics with P002 if an integer overflows.
template <Number T>
constexpr T multiply(T a, std::type_identity_t<T> b, detail::Place where = detail::Place::current())
{
    if constexpr (std::floating_point<T>) {
        return a * b;
    } else {
        T result{};
        if (!__builtin_mul_overflow(a, b, &result)) [[likely]] {
            return result;
        }
        detail::panic_overflow("*", where);
    }
}

/// Returns `a / b`. Integers are truncated toward zero, and panic with P003 if `b` is 0 and with
/// P002 on overflow.
template <Number T>
constexpr T divide(T a, std::type_identity_t<T> b, detail::Place where = detail::Place::current())
{
    if constexpr (std::floating_point<T>) {
        return a / b;
    } else {
        if (b == 0) [[unlikely]] {
            detail::panic_zero_division(where);
        }
        if constexpr (detail::is_signed<T>) {
            if (b == static_cast<T>(-1)) {
                if (a == min_of<T>) [[unlikely]] {
                    detail::panic_overflow("/", where);
                }
            }
        }
        return static_cast<T>(a / b);
    }
}

/// Returns the remainder, which has the sign of `a`. Integers panic with P003 if `b` is 0.
template <Number T>
constexpr T remainder(T a, std::type_identity_t<T> b,
                      detail::Place where = detail::Place::current())
{
    if constexpr (std::floating_point<T>) {
        return detail::float_remainder(a, b);
    } else {
        if (b == 0) [[unlikely]] {
            detail::panic_zero_division(where);
        }
        if constexpr (detail::is_signed<T>) {
            if (b == static_cast<T>(-1)) {
                return 0;
            }
        }
        return static_cast<T>(a % b);
    }
}

/// Returns `-a`. Panics with P002 if an integer overflows.
template <Number T> constexpr T negate(T a, detail::Place where = detail::Place::current())
{
    if constexpr (std::floating_point<T>) {
        return -a;
    } else {
        return subtract(T{}, a, where);
    }
}

namespace detail {

template <class T, class N, class Multiply>
constexpr T power_by_squaring(T base, N exponent, Multiply const& multiply, Place where)
{
    if constexpr (is_signed<N>) {
        if (exponent < 0) [[unlikely]] {
            panic_overflow("**", where);
        }
    }
    T result = 1;
    for (auto left = static_cast<unsigned_of<N>>(exponent); left != 0;) {
        if ((left & 1) != 0) {
            result = multiply(result, base);
        }
        left = static_cast<unsigned_of<N>>(left >> 1);
        if (left != 0) {
            base = multiply(base, base);
        }
    }
    return result;
}

} // namespace detail

/// Raises `base` to a power. Integers panic with P002 on overflow or a negative exponent.
template <Number T, Number N>
constexpr T power(T base, N exponent, detail::Place where = detail::Place::current())
{
    if constexpr (std::floating_point<T> || std::floating_point<N>) {
        return static_cast<T>(
            detail::float_power(static_cast<double>(base), static_cast<double>(exponent)));
    } else {
        return detail::power_by_squaring(
            base, exponent, [&](T a, T b) { return multiply(a, b, where); }, where);
    }
}

/// Shifts left and discards the high bits. Panics with P002 if `amount` is negative or not less
/// than the width of `T`.
template <Integer T, Integer N>
constexpr T shift_left(T a, N amount, detail::Place where = detail::Place::current())
{
    if (amount < 0 || static_cast<u128>(amount) >= static_cast<u128>(detail::width_of<T>))
        [[unlikely]] {
        detail::panic_shift(static_cast<long long>(amount), detail::width_of<T>, where);
    }
    return static_cast<T>(static_cast<detail::unsigned_of<T>>(a) << amount);
}

/// Shifts right, extending the sign of a signed integer. Panics like `shift_left`.
template <Integer T, Integer N>
constexpr T shift_right(T a, N amount, detail::Place where = detail::Place::current())
{
    if (amount < 0 || static_cast<u128>(amount) >= static_cast<u128>(detail::width_of<T>))
        [[unlikely]] {
        detail::panic_shift(static_cast<long long>(amount), detail::width_of<T>, where);
    }
    return static_cast<T>(a >> amount);
}

namespace detail {

/// Returns whether `To` can represent the integer.
template <Integer To, Integer From> constexpr bool fits(From value)
{
    To converted{};
    return !__builtin_add_overflow(value, From{}, &converted);
}

/// The bound is a power of two, so it is exact in any float type.
template <Integer To, std::floating_point From> constexpr bool fits(From value)
{
    constexpr int bits = width_of<To> - (is_signed<To> ? 1 : 0);
    From bound = 1;
    for (int i = 0; i < bits; ++i) {
        bound *= 2;
    }
    if constexpr (is_signed<To>) {
        return (value >= -bound || value > -bound - 1) && value < bound;
    } else {
        return value > -1 && value < bound;
    }
}

} // namespace detail

/// Converts a number, Janus's `x as T`. A float is truncated to an integer, and `bool`, `char` and
/// enums convert by their numeric values. Panics with P002 if the result does not fit. A `char`
/// holds only Unicode scalar values.
template <class To, class From>
constexpr To convert(From value, detail::Place where = detail::Place::current())
{
    if constexpr (std::is_same_v<To, From>) {
        return value;
    } else if constexpr (std::is_enum_v<From>) {
        return convert<To>(static_cast<std::underlying_type_t<From>>(value), where);
    } else if constexpr (std::is_same_v<From, bool>) {
        return static_cast<To>(value ? 1 : 0);
    } else if constexpr (std::is_same_v<From, char32_t>) {
        return convert<To>(static_cast<std::uint32_t>(value), where);
    } else if constexpr (std::is_same_v<To, char32_t>) {
        auto const code = convert<std::uint32_t>(value, where);
        if (!detail::is_unicode_scalar(code)) [[unlikely]] {
            detail::panic_convert(where);
        }
        return static_cast<char32_t>(code);
    } else if constexpr (std::is_same_v<To, bool>) {
        return value != From{};
    } else if constexpr (std::floating_point<To>) {
        auto const rounded = static_cast<To>(value);
        if constexpr (std::floating_point<From> && sizeof(To) < sizeof(From)) {
            if (__builtin_isinf(rounded) && !__builtin_isinf(value)) [[unlikely]] {
                detail::panic_convert(where);
            }
        }
        return rounded;
    } else {
        if (!detail::fits<To>(value)) [[unlikely]] {
            detail::panic_convert(where);
        }
        return static_cast<To>(value);
    }
}

} // namespace janus
