#pragma once
// run_on runs a function on an actor system from an outside thread and waits for the result. It
// implements `ActorSystem::run` and a program's `main`. This header includes little, so that a
// program's `main` compiles quickly.

#include <atomic>
#include <exception>
#include <memory>
#include <type_traits>
#include <utility>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/option.hpp>
#include <janus/task.hpp>
#include <janus/values/unit.hpp>

namespace janus {

class ActorSystem;

namespace detail {

Runtime& current_runtime();
Runtime& runtime_of(ActorSystem& system);

// The result of a function that runs as an actor, shared with the thread that waits for it.
template <class T> struct Outcome {
    using Value = std::conditional_t<std::is_void_v<T>, Unit, T>;

    Option<Value> value;
    std::exception_ptr failure;
    std::atomic<bool> done{false};
};

// Wakes the threads that are blocked on this runtime, so that they check their conditions again.
void nudge_runtime(Runtime& runtime) noexcept;

// Marks the outcome as done when the function's coroutine ends, for whatever reason.
template <class T> class OutcomeGuard {
public:
    explicit OutcomeGuard(Outcome<T>& outcome) : outcome_(outcome), runtime_(current_runtime()) {}
    OutcomeGuard(OutcomeGuard const&) = delete;
    OutcomeGuard& operator=(OutcomeGuard const&) = delete;
    ~OutcomeGuard()
    {
        outcome_.done.store(true, std::memory_order_release);
        nudge_runtime(runtime_);
    }

private:
    Outcome<T>& outcome_;
    Runtime& runtime_;
};

// The outcome is shared, because the waiting thread may stop waiting before the function ends.
template <class T, class F> Behaviour run_function(F function, std::shared_ptr<Outcome<T>> outcome)
{
    using R = std::invoke_result_t<F&>;
    OutcomeGuard<T> const guard(*outcome);
    try {
        if constexpr (is_task<R>) {
            R task = function();
            if constexpr (std::is_void_v<T>) {
                co_await task;
                outcome->value.emplace();
            } else {
                T value = co_await task;
                outcome->value.emplace(std::move(value));
            }
        } else if constexpr (std::is_void_v<T>) {
            function();
            outcome->value.emplace();
        } else {
            outcome->value.emplace(function());
        }
    } catch (...) {
        outcome->failure = std::current_exception();
    }
    co_return;
}

// Runs the behaviour as a new actor that receives no messages.
Address start_function(Runtime& runtime, Behaviour behaviour, bool is_background);
// Blocks until `done` is set. Panics if the system has no work left that could set it.
void wait_until(Runtime& runtime, std::atomic<bool> const& done);
// Blocks like `wait_until`, but cancels `main` if the program is asked to end while `main` is not
// waiting for that. Returns false if `main` is stuck or late, and has been abandoned.
bool wait_for_main(Runtime& runtime, Address main, std::atomic<bool> const& done);
// Throws `Cancelled`, whose header this file does not include.
[[noreturn]] void throw_cancelled();

// Runs the function as an actor and returns its result; a task is awaited first. Rethrows any
// exception that escapes from the function.
template <class F> auto run_on(Runtime& runtime, F function)
{
    using T = TaskValue<std::invoke_result_t<F&>>;
    auto const outcome = std::make_shared<Outcome<T>>();
    Address const main = start_function(runtime, run_function<T>(std::move(function), outcome),
                                        /*is_background=*/false);
    bool const ended = wait_for_main(runtime, main, outcome->done);
    if (ended && outcome->failure) {
        std::rethrow_exception(std::exchange(outcome->failure, nullptr));
    }
    if (!ended || !outcome->value) {
        throw_cancelled();
    }
    if constexpr (!std::is_void_v<T>) {
        return std::move(*outcome->value);
    }
}

} // namespace detail

} // namespace janus
