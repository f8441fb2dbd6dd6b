#pragma once
// Janus's `math`, `conv` and `random`. Random numbers come from the actor system, so a simulation
// reproduces them; they are not suitable for secrets. Any thread may call these functions.

#include <array>
#include <cmath>
#include <cstdint>
#include <numbers>
#include <string_view>

#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/result.hpp>
#include <janus/values/arithmetic/checked.hpp>
#include <janus/values/arithmetic/wrapping.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/variant.hpp>

namespace janus {

// -- math

/// Returns the square root.
inline double sqrt(double x)
{
    return std::sqrt(x);
}
/// Rounds toward negative infinity.
inline double floor(double x)
{
    return std::floor(x);
}
/// Rounds toward positive infinity.
inline double ceil(double x)
{
    return std::ceil(x);
}
/// Rounds to the nearest integer, and halves away from zero.
inline double round(double x)
{
    return std::round(x);
}
/// Rounds toward zero.
inline double trunc(double x)
{
    return std::trunc(x);
}
/// Returns the cube root.
inline double cbrt(double x)
{
    return std::cbrt(x);
}
/// Returns e to the power of `x`.
inline double exp(double x)
{
    return std::exp(x);
}
/// Returns the logarithm to base 2.
inline double log2(double x)
{
    return std::log2(x);
}
/// Returns the logarithm to base 10.
inline double log10(double x)
{
    return std::log10(x);
}
/// Returns the sine of an angle in radians.
inline double sin(double x)
{
    return std::sin(x);
}
/// Returns the cosine of an angle in radians.
inline double cos(double x)
{
    return std::cos(x);
}
/// Returns the tangent of an angle in radians.
inline double tan(double x)
{
    return std::tan(x);
}
/// Returns the arc sine in radians.
inline double asin(double x)
{
    return std::asin(x);
}
/// Returns the arc cosine in radians.
inline double acos(double x)
{
    return std::acos(x);
}
/// Returns the arc tangent in radians.
inline double atan(double x)
{
    return std::atan(x);
}
/// Returns `x` to the power of `y`.
inline double pow(double x, double y)
{
    return std::pow(x, y);
}
/// Returns the arc tangent of `x / y` in radians, in the quadrant that the signs select.
inline double atan2(double x, double y)
{
    return std::atan2(x, y);
}
/// Returns the square root of `x * x + y * y` without intermediate overflow.
inline double hypot(double x, double y)
{
    return std::hypot(x, y);
}
/// Returns the natural logarithm, Janus's `math.log`. The name `janus::log` is taken by logging.
inline double natural_log(double x)
{
    return std::log(x);
}
/// Returns pi.
inline double math_pi()
{
    return std::numbers::pi;
}
/// Returns Euler's number.
inline double math_e()
{
    return std::numbers::e;
}

// -- conversions

/// The error of `to[T](x)`: the value does not fit into `T`.
struct ConvertError {
    /// The value is outside the range of the target type.
    struct OutOfRange {
        friend bool operator==(OutOfRange, OutOfRange) = default;
    };
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t { OutOfRange };

    /// Holds the current case.
    Variant<OutOfRange> value;

    friend bool operator==(ConvertError const&, ConvertError const&) = default;
};

template <> struct type_info<ConvertError> {
    static constexpr std::string_view name = "ConvertError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 1> cases{"OutOfRange"};
};

/// Converts like `x as T`, but returns an error instead of panicking. Janus's `to[T](x)`.
template <class To, class From> Result<To, ConvertError> convert_checked(From value)
{
    if constexpr (Integer<To> && !std::is_same_v<From, bool>) {
        if (!detail::fits<To>(value)) {
            return ConvertError{ConvertError::OutOfRange{}};
        }
    }
    return convert<To>(value);
}

// -- random numbers

/// Returns 64 random bits.
std::uint64_t random_bits();
/// Returns a random integer from `low` to `high` inclusive. Panics with P004 if `high < low`.
std::int64_t random_int(std::int64_t low, std::int64_t high,
                        std::source_location where = std::source_location::current());
/// Returns a random number from 0 up to, but not including, 1.
double random_float();
/// Returns true or false with equal probability.
bool random_bool();

/// Returns a random element, or null if the list is empty.
template <class T> Option<T> random_choice(List<T> const& items)
{
    return items.is_empty() ? Option<T>() : items.get(random_int(0, items.len() - 1));
}

/// Returns the elements in random order (Fisher-Yates shuffle).
template <class T> List<T> random_shuffled(List<T> items)
{
    for (std::int64_t i = items.len() - 1; i > 0; --i) {
        std::int64_t const other = random_int(0, i);
        T held = items[i];
        items[i] = items[other];
        items[other] = std::move(held);
    }
    return items;
}

} // namespace janus
