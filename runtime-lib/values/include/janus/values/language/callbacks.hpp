#pragma once
// How the library calls a function of the program, which may or may not wait. A method that is
// written with these helpers returns its result directly for a plain function, and a Task of that
// result for a function that returns a Task. Such a task belongs to one actor.

#include <coroutine>
#include <tuple>
#include <type_traits>
#include <utility>

#include <janus/values/forward.hpp>
#include <janus/values/light_utilities.hpp>
#include <janus/values/unit.hpp>

// g++ gives a false warning for a coroutine in a header whose frame holds a lambda.
#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wsubobject-linkage"
#endif

namespace janus {

/// Wraps a function of several parameters so that it takes them as one tuple.
template <class F> struct Spread {
    /// Wraps a function.
    explicit Spread(F wrapped) : function(std::move(wrapped)) {}
    /// Calls the function with the elements of `parts` as its arguments.
    template <class Tuple> auto operator()(Tuple const& parts) const
    {
        return std::apply(function, parts);
    }

    F function; ///< The wrapped function.
};

namespace detail {

template <class T> inline constexpr bool is_task = false;
template <class T> inline constexpr bool is_task<Task<T>> = true;

template <class R> struct TaskValueOf {
    using type = R;
};
template <class T> struct TaskValueOf<Task<T>> {
    using type = T;
};
/// The result type of a call, after awaiting it if it is a task.
template <class R> using TaskValue = typename TaskValueOf<R>::type;

template <class F, class... Arguments>
concept Waits = is_task<CallResult<F&, Arguments...>>;

/// The final value of a call. It is a Unit if the function returns nothing.
template <class F, class... Arguments>
using Returned = UnitIfVoid<std::remove_cvref_t<TaskValue<CallResult<F&, Arguments...>>>>;

/// Returns `next(value)`, or a task that does so when the value has arrived.
template <class T, class Next> auto then(T value, Next next)
{
    return next(std::move(value));
}
template <class T, class Next> Task<CallResult<Next&, UnitIfVoid<T>>> then(Task<T> task, Next next)
{
    Task<UnitIfVoid<T>> pending = std::move(task);
    UnitIfVoid<T> value = co_await pending;
    co_return next(std::move(value));
}

/// The coroutine's frame keeps the function and its arguments alive while the function waits.
template <class F, class Next, class... Arguments>
Task<CallResult<Next&, Returned<F, Arguments const&...>>> call_waiting(F function, Next next,
                                                                       Arguments... arguments)
{
    using Value = Returned<F, Arguments const&...>;
    Task<Value> pending = function(std::as_const(arguments)...);
    Value value = co_await pending;
    co_return next(std::move(value));
}

/// Returns `next(function(arguments...))`, as a task if the function waits.
template <class F, class Next, class... Arguments>
auto call_then(F& function, Next next, Arguments const&... arguments)
{
    if constexpr (Waits<F, Arguments const&...>) {
        return detail::call_waiting(function, std::move(next), arguments...);
    } else {
        return next(detail::value_of(function, arguments...));
    }
}

template <class T> Task<T> ready_task(T value)
{
    co_return std::move(value);
}

/// Returns `value` in the form that `call_then` has for F, in the branch that does not call F.
template <class F, class... Arguments, class T> auto without_call(T value)
{
    if constexpr (Waits<F, Arguments const&...>) {
        return detail::ready_task(std::move(value));
    } else {
        return value;
    }
}

/// A `next` that converts the value to T.
template <class T> struct Becomes {
    template <class U> T operator()(U value) const { return T(std::move(value)); }
};

template <class Items, class State, class Call, class Step>
Task<State> walk_waiting(Items items, State state, Call call, Step step)
{
    using Element = typename Items::value_type;
    using Value = Returned<Call, State&, Element const&>;
    for (Element const& element : std::as_const(items)) {
        Task<Value> pending = call(state, element);
        Value outcome = co_await pending;
        if (!step(state, element, std::move(outcome))) {
            break;
        }
    }
    co_return std::move(state);
}

/// Runs `step(state, element, call(state, element))` for one element after the other until a step
/// returns false, and returns the state, as a task if `call` waits. `items` is a copy, so that
/// `call` may change or destroy the original collection.
template <class Items, class State, class Call, class Step>
auto walk(Items items, State state, Call call, Step step)
{
    using Element = typename Items::value_type;
    if constexpr (Waits<Call, State&, Element const&>) {
        return detail::walk_waiting(std::move(items), std::move(state), std::move(call),
                                    std::move(step));
    } else {
        items.feed([&](Element const& element) {
            return step(state, element, detail::value_of(call, state, element));
        });
        return state;
    }
}

/// Adapts a function of one element to the `call` parameter of `walk`.
template <class F> struct OnElement {
    template <class State, class T> auto operator()(State&, T const& element)
    {
        return function(element);
    }

    F function;
};

} // namespace detail

} // namespace janus

#pragma GCC diagnostic pop
