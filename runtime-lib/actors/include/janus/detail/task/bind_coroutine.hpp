#pragma once
// A lambda that is a coroutine must not capture anything, because its frame only refers to the
// lambda object and may outlive it. Generated code therefore declares the captured variables as
// the first parameters of the lambda, and binds them with `bind_coroutine`.

#include <cstddef>
#include <utility>

#include <janus/values/variant.hpp>

namespace janus {

namespace detail {

// Holds one captured variable. A `std::tuple` of them would take much longer to compile.
template <std::size_t position, class T> struct Captured {
    T value;
};

// The call operator has the exact parameter types of the lambda, so that arguments convert at the
// call site as they do for any other closure.
template <class Lambda, class Operator, class Bound, class Rest> class BoundCoroutine;

template <class Lambda, class Result, class... Parameters, std::size_t... bound,
          std::size_t... rest>
class BoundCoroutine<Lambda, Result (Lambda::*)(Parameters...) const, std::index_sequence<bound...>,
                     std::index_sequence<rest...>>
    : Captured<bound, typename TypeAt<bound, Parameters...>::type>... {
    template <std::size_t at> using Parameter = typename TypeAt<at, Parameters...>::type;

public:
    explicit BoundCoroutine(std::in_place_t, Parameter<bound>... captures)
        : Captured<bound, typename TypeAt<bound, Parameters...>::type>{
              std::forward<Parameter<bound>>(captures)}...
    {}

    Result operator()(Parameter<sizeof...(bound) + rest>... arguments) const
    {
        return Lambda{}(static_cast<Captured<bound, Parameter<bound>> const&>(*this).value...,
                        std::forward<Parameter<sizeof...(bound) + rest>>(arguments)...);
    }
};

template <class Operator> inline constexpr std::size_t parameter_count = 0;
template <class Lambda, class Result, class... Parameters>
inline constexpr std::size_t parameter_count<Result (Lambda::*)(Parameters...) const> =
    sizeof...(Parameters);

} // namespace detail

/// Returns a closure that calls `Lambda` with `captures`, followed by the closure's own arguments.
/// Each capture is stored with the type of its parameter, which may be a reference, and each call
/// copies the captures into the new coroutine.
template <class Lambda, class... Captures> auto bind_coroutine(Lambda, Captures&&... captures)
{
    using Operator = decltype(&Lambda::operator());
    using Rest = std::make_index_sequence<detail::parameter_count<Operator> - sizeof...(Captures)>;
    return detail::BoundCoroutine<Lambda, Operator, std::index_sequence_for<Captures...>, Rest>(
        std::in_place, std::forward<Captures>(captures)...);
}

} // namespace janus
