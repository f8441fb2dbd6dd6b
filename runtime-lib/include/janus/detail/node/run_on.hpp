#pragma once
// run_on: runs a function on a system from a thread that is none of its own, and waits for it; what
// `ActorSystem::run` and the `main` of a program do. It needs little, so that a program's `main` is
// compiled fast.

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

// How a thread waits for a function that runs as an actor.
template <class T> struct Outcome {
    using Value = std::conditional_t<std::is_void_v<T>, Unit, T>;

    Option<Value> value;
    std::exception_ptr failure;
    std::atomic<bool> done{false};
};

// Tells threads that wait for something in this system to look again.
void nudge_runtime(Runtime& runtime) noexcept;

// Says that the function is over, however it ended.
template <class T> class Completion {
public:
    explicit Completion(Outcome<T>& outcome) : outcome_(outcome), runtime_(current_runtime()) {}
    Completion(Completion const&) = delete;
    Completion& operator=(Completion const&) = delete;
    ~Completion()
    {
        outcome_.done.store(true, std::memory_order_release);
        nudge_runtime(runtime_);
    }

private:
    Outcome<T>& outcome_;
    Runtime& runtime_;
};

// The thread that waits may give up earlier, so the outcome belongs to both.
template <class T, class F> Behaviour run_function(F function, std::shared_ptr<Outcome<T>> outcome)
{
    using R = std::invoke_result_t<F&>;
    Completion<T> const completion(*outcome);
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

// Runs the behaviour as an actor of its own that takes no messages.
Address start_function(Runtime& runtime, Behaviour behaviour, bool is_background);
// Blocks until `done`; panics if the system has nothing left that could make it so.
void wait_until(Runtime& runtime, std::atomic<bool> const& done);
// The same for main, which is ended when the program is told to end while it does not listen.
// False: it computes on and on, and nobody waits for it any longer.
bool wait_for_main(Runtime& runtime, Address main, std::atomic<bool> const& done);
[[noreturn]] void throw_cancelled();

// Runs the function as an actor and yields what it returns; a task is awaited. An exception that
// leaves it is thrown again here.
template <class F> auto run_on(Runtime& runtime, F function)
{
    using T = TaskValue<std::invoke_result_t<F&>>;
    auto const outcome = std::make_shared<Outcome<T>>();
    Address const main =
        start_function(runtime, run_function<T>(std::move(function), outcome), false);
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
