#pragma once
// Calls a foreign function that is marked `@blocking` on the blocking pool, so that it holds up no
// worker.

#include <functional>
#include <memory>
#include <tuple>
#include <type_traits>
#include <utility>

#include <janus/detail/task/spawn_blocking.hpp>

namespace janus {

namespace detail {

template <class T> using CopyOf = std::remove_reference_t<std::unwrap_reference_t<T>>;

// Counts a call for `ActorSystem::has_lost_threads`, until the result is destroyed.
std::shared_ptr<void> count_blocking_call();

// Moves the copy of each `std::ref` argument back to the variable that it refers to.
template <class Copies, class... Arguments> void copy_back(Copies& copies, Arguments&... arguments)
{
    auto const restore = []<class Argument>(Argument& argument, auto& copy) {
        // Every copy is taken, so that no handle stays alive on the thread of the pool.
        [[maybe_unused]] auto taken = std::move(copy);
        if constexpr (!std::is_same_v<Argument, CopyOf<Argument>>) {
            argument.get() = std::move(taken);
        }
    };
    std::apply([&](auto&... copy) { (restore(arguments, copy), ...); }, copies);
}

// `work` is type-erased, because g++ 12 warns of a coroutine in a header that holds a lambda.
template <class R, class Copies, class... Arguments>
Task<R> run_and_copy_back(std::function<R()> work, std::shared_ptr<Copies> copies,
                          Arguments... arguments)
{
    Task<R> running = spawn_blocking(std::move(work));
    if constexpr (std::is_void_v<R>) {
        co_await running;
        detail::copy_back(*copies, arguments...);
    } else {
        R result = co_await running;
        detail::copy_back(*copies, arguments...);
        co_return result;
    }
}

} // namespace detail

/// Used by generated code. Runs `function` on the blocking pool, and then updates the arguments
/// that are a `std::ref`. The function works on copies, because it may outlive a cancelled caller.
template <class F, class... Arguments> auto call_blocking(F function, Arguments... arguments)
{
    auto const copies =
        std::make_shared<std::tuple<detail::CopyOf<Arguments>...>>(std::move(arguments)...);
    auto work = [function, copies, counted = detail::count_blocking_call()]() mutable {
        auto const until_return = std::move(counted); // the pool keeps `work` for longer
        return std::apply(function, *copies);
    };
    // Only the references among the arguments are used again, and moving does not change them.
    return detail::run_and_copy_back<decltype(work())>(std::move(work), copies,
                                                       std::move(arguments)...);
}

} // namespace janus
