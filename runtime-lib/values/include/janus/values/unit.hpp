#pragma once
// Janus's `void` as a value, and the helpers that let generic code treat a `void` function like any
// other.

#include <compare>
#include <functional>
#include <type_traits>
#include <utility>

#include <janus/values/light_utilities.hpp>

namespace janus {

/// The empty type that represents Janus's `void` where a value is needed. All units are equal.
struct Unit {
    friend constexpr bool operator==(Unit, Unit) { return true; }
    friend constexpr std::strong_ordering operator<=>(Unit, Unit)
    {
        return std::strong_ordering::equal;
    }
    template <class Archive> void serialize(Archive&, unsigned) {}
};

/// Calls a `void` function for generic code, which expects a value of every type argument.
template <class... Parameters> struct ReturningUnit {
    void (*function)(Parameters...); ///< The function to call.

    Unit operator()(Parameters... arguments) const
    {
        function(std::forward<Parameters>(arguments)...);
        return {};
    }
};

namespace detail {

/// The two spellings of Janus's `void`. Generated code writes `Unit` in every type; hand-written
/// code may write `Result<void, E>`, `Reply<void>` and `Task<>`, which convert.
template <class T>
concept Nothing = std::is_void_v<T> || std::is_same_v<T, Unit>;

template <class T, class U>
concept OtherNothing = Nothing<T> && Nothing<U> && !std::is_same_v<T, U>;

template <class T> using UnitIfVoid = std::conditional_t<std::is_void_v<T>, Unit, T>;

/// Calls `function` and returns its result, or a Unit if it returns void.
template <class F, class... Arguments>
constexpr decltype(auto) value_of(F&& function, Arguments&&... arguments)
{
    if constexpr (!requires { typename CallResult<F, Arguments...>; }) {
        return detail::value_of(std::mem_fn(function), std::forward<Arguments>(arguments)...);
    } else if constexpr (std::is_void_v<CallResult<F, Arguments...>>) {
        std::forward<F>(function)(std::forward<Arguments>(arguments)...);
        return Unit{};
    } else {
        return std::forward<F>(function)(std::forward<Arguments>(arguments)...);
    }
}

template <class F, class... Arguments>
using ValueOf =
    std::remove_cvref_t<decltype(value_of(std::declval<F>(), std::declval<Arguments>()...))>;

} // namespace detail

} // namespace janus
