#pragma once
// Integer arithmetic that does not panic on overflow, with the meaning that Rust gives
// `checked_add` and `saturating_add`, and other functions on numbers. wrapping.hpp has the wrapping
// forms. Any thread may use them.

#include <cstdint>
#include <source_location>
#include <type_traits>

#include <janus/option.hpp>
#include <janus/values/arithmetic/checked.hpp>
#include <janus/values/text/text.hpp>

/// Each function returns nothing where the operator would panic.
namespace janus::checked {

/// Returns `a + b`, or null on overflow.
template <Integer T> constexpr Option<T> add(T a, std::type_identity_t<T> b)
{
    T result{};
    return __builtin_add_overflow(a, b, &result) ? Option<T>() : Option<T>(result);
}

/// Returns `a - b`, or null on overflow.
template <Integer T> constexpr Option<T> subtract(T a, std::type_identity_t<T> b)
{
    T result{};
    return __builtin_sub_overflow(a, b, &result) ? Option<T>() : Option<T>(result);
}

/// Returns `a * b`, or null on overflow.
template <Integer T> constexpr Option<T> multiply(T a, std::type_identity_t<T> b)
{
    T result{};
    return __builtin_mul_overflow(a, b, &result) ? Option<T>() : Option<T>(result);
}

/// Returns `-a`, or null on overflow.
template <Integer T> constexpr Option<T> negate(T a)
{
    return checked::subtract(T{}, a);
}

/// Returns the absolute value, or null on overflow.
template <Integer T> constexpr Option<T> abs(T a)
{
    return a < 0 ? checked::negate(a) : Option<T>(a);
}

/// Returns `a / b`, or null on overflow and if `b` is 0.
template <Integer T> constexpr Option<T> divide(T a, std::type_identity_t<T> b)
{
    if (detail::is_signed<T> && b == static_cast<T>(-1)) {
        return checked::negate(a);
    }
    return b == 0 ? Option<T>() : Option<T>(janus::divide(a, b));
}

/// Returns `a % b`, or null if `b` is 0.
template <Integer T> constexpr Option<T> remainder(T a, std::type_identity_t<T> b)
{
    return b == 0 ? Option<T>() : Option<T>(janus::remainder(a, b));
}

/// Returns the power, or null on overflow and if the exponent is negative.
template <Integer T> constexpr Option<T> power(T base, std::int64_t exponent)
{
    if (exponent < 0) {
        return none;
    }
    bool overflows = false;
    auto const times = [&overflows](T a, T b) {
        T product{};
        overflows = __builtin_mul_overflow(a, b, &product) || overflows;
        return product;
    };
    T const result = detail::power_by_squaring(base, exponent, times, {});
    return overflows ? Option<T>() : Option<T>(result);
}

} // namespace janus::checked

/// Each function returns the value of the type that is nearest to the exact result.
namespace janus::saturating {

/// Returns `a + b`, clamped to the range of `T`.
template <Integer T> constexpr T add(T a, std::type_identity_t<T> b)
{
    return checked::add(a, b).unwrap_or(b < 0 ? min_of<T> : max_of<T>);
}

/// Returns `a - b`, clamped to the range of `T`.
template <Integer T> constexpr T subtract(T a, std::type_identity_t<T> b)
{
    return checked::subtract(a, b).unwrap_or(b < 0 ? max_of<T> : min_of<T>);
}

/// Returns `a * b`, clamped to the range of `T`.
template <Integer T> constexpr T multiply(T a, std::type_identity_t<T> b)
{
    return checked::multiply(a, b).unwrap_or((a < 0) != (b < 0) ? min_of<T> : max_of<T>);
}

/// Returns `a / b`, clamped to the range of `T`. Panics with P003 if `b` is 0.
template <Integer T>
constexpr T divide(T a, std::type_identity_t<T> b, detail::Place where = detail::Place::current())
{
    if (b == 0) [[unlikely]] {
        detail::panic_zero_division(where);
    }
    return checked::divide(a, b).unwrap_or(max_of<T>);
}

/// Returns the power, clamped to the range of `T`. Panics with P002 for a negative exponent.
template <Integer T>
constexpr T power(T base, std::int64_t exponent, detail::Place where = detail::Place::current())
{
    if (exponent < 0) [[unlikely]] {
        detail::panic_overflow("**", where);
    }
    bool const is_negative = base < 0 && exponent % 2 == 1;
    return checked::power(base, exponent).unwrap_or(is_negative ? min_of<T> : max_of<T>);
}

} // namespace janus::saturating

/// Provides further functions on numbers.
namespace janus::numeric {

/// Returns the value between `low` and `high` that is nearest to `value`. NaN stays NaN. Panics
/// with P004 if `low` is greater than `high`, or if one of them is NaN.
template <class T>
T clamp(T value, std::type_identity_t<T> low, std::type_identity_t<T> high,
        std::source_location where = std::source_location::current())
{
    if (!(low <= high)) [[unlikely]] {
        panic("P004", concat("`clamp` needs low <= high, not ", low, " and ", high), where);
    }
    return value < low ? low : high < value ? high : value;
}

/// Returns the remainder of `a / b` that is not negative. Panics like `%` if an integer `b` is 0.
template <class T>
constexpr T rem_euclid(T a, std::type_identity_t<T> b,
                       std::source_location where = std::source_location::current())
{
    T const rest = janus::remainder(a, b, where);
    T const moved = rest < T{} ? static_cast<T>(b < T{} ? rest - b : rest + b) : rest;
    if constexpr (std::is_floating_point_v<T>) { // The sum may have been rounded up to the divisor.
        return moved == b || moved == -b ? T{} : moved;
    }
    return moved;
}

/// Returns the number of bits that are set in the two's complement of `value`.
template <Integer T> constexpr std::int64_t count_ones(T value)
{
    auto const bits = static_cast<u128>(static_cast<detail::unsigned_of<T>>(value));
    return __builtin_popcountll(static_cast<std::uint64_t>(bits)) +
           __builtin_popcountll(static_cast<std::uint64_t>(bits >> 64));
}

/// Returns a quiet NaN of the floating-point type `T`.
template <class T> constexpr T not_a_number()
{
    return static_cast<T>(__builtin_nan(""));
}

/// Returns the infinity of the floating-point type `T` that has the sign of `sign`.
template <class T, int sign = 1> constexpr T infinity()
{
    return static_cast<T>(sign * __builtin_inf());
}

/// Returns whether `x` is NaN.
constexpr bool is_nan(double x)
{
    return __builtin_isnan(x);
}

/// Returns whether `x` is positive or negative infinity.
constexpr bool is_infinite(double x)
{
    return __builtin_isinf(x);
}

/// Returns whether `x` is neither infinite nor NaN.
constexpr bool is_finite(double x)
{
    return __builtin_isfinite(x);
}

} // namespace janus::numeric
