#pragma once
// as_task(f) adapts a plain function to a parameter of type `async fn`. Calling the adapter runs
// `f` at once and returns a task that yields its result. The adapter is as thread-safe as `f`.

#include <functional>
#include <type_traits>
#include <utility>

#include <janus/task.hpp>

namespace janus {

namespace detail {

template <class T> Task<T> finished_task(T value)
{
    co_return value;
}

} // namespace detail

/// Returns the adapter. An exception from `function` is thrown by the call, and not by the task.
template <class F> auto as_task(F function)
{
    return [function = std::move(function)]<class... Arguments>(Arguments&&... arguments) mutable {
        using Result = std::invoke_result_t<F&, Arguments...>;
        if constexpr (std::is_void_v<Result>) {
            std::invoke(function, std::forward<Arguments>(arguments)...);
            return Task<>();
        } else {
            return detail::finished_task<std::decay_t<Result>>(
                std::invoke(function, std::forward<Arguments>(arguments)...));
        }
    };
}

} // namespace janus
