#pragma once
// The arithmetic that `--wrap` selects, with the same names as in checked.hpp. Integers wrap around
// in two's complement. Any thread may call these functions.

#include <janus/values/arithmetic/checked.hpp>

/// Provides arithmetic that wraps around on overflow.
namespace janus::wrapping {

/// Returns `a + b`, wrapping on overflow.
template <Number T> constexpr T add(T a, std::type_identity_t<T> b)
{
    if constexpr (std::floating_point<T>) {
        return a + b;
    } else {
        T result{};
        (void)__builtin_add_overflow(a, b, &result);
        return result;
    }
}

/// Returns `a - b`, wrapping on overflow.
template <Number T> constexpr T subtract(T a, std::type_identity_t<T> b)
{
    if constexpr (std::floating_point<T>) {
        return a - b;
    } else {
        T result{};
        (void)__builtin_sub_overflow(a, b, &result);
        return result;
    }
}

/// Returns `a * b`, wrapping on overflow.
template <Number T> constexpr T multiply(T a, std::type_identity_t<T> b)
{
    if constexpr (std::floating_point<T>) {
        return a * b;
    } else {
        T result{};
        (void)__builtin_mul_overflow(a, b, &result);
        return result;
    }
}

/// Returns `a / b`, wrapping on overflow. Integers panic with P003 if `b` is 0.
template <Number T>
constexpr T divide(T a, std::type_identity_t<T> b, detail::Place where = detail::Place::current())
{
    if constexpr (Integer<T> && detail::is_signed<T>) {
        if (b == static_cast<T>(-1)) {
            return wrapping::subtract(T{}, a);
        }
    }
    return janus::divide(a, b, where);
}

/// Does the same as `janus::remainder`, which cannot overflow.
template <Number T>
constexpr T remainder(T a, std::type_identity_t<T> b,
                      detail::Place where = detail::Place::current())
{
    return janus::remainder(a, b, where);
}

/// Returns `-a`, wrapping on overflow.
template <Number T> constexpr T negate(T a)
{
    return wrapping::subtract(T{}, a);
}

/// Returns the power, wrapping on overflow. Integers panic with P002 for a negative exponent.
template <Number T, Number N>
constexpr T power(T base, N exponent, detail::Place where = detail::Place::current())
{
    if constexpr (std::floating_point<T> || std::floating_point<N>) {
        return janus::power(base, exponent, where);
    } else {
        return detail::power_by_squaring(
            base, exponent, [](T a, T b) { return wrapping::multiply(a, b); }, where);
    }
}

/// Does the same as `janus::shift_left`, including its panic.
template <Integer T, Integer N>
constexpr T shift_left(T a, N amount, detail::Place where = detail::Place::current())
{
    return janus::shift_left(a, amount, where);
}

/// Does the same as `janus::shift_right`, including its panic.
template <Integer T, Integer N>
constexpr T shift_right(T a, N amount, detail::Place where = detail::Place::current())
{
    return janus::shift_right(a, amount, where);
}

/// Converts between integers by keeping the low bits. Other conversions are still checked.
template <class To, class From>
constexpr To convert(From value, detail::Place where = detail::Place::current())
{
    if constexpr (Integer<To> && Integer<From>) {
        return static_cast<To>(value);
    } else {
        return janus::convert<To>(value, where);
    }
}

} // namespace janus::wrapping
