#pragma once
// PolledTask is the coroutine type in which the runtime writes its own protocols, such as a
// migration. It has no scheduler. Its owner calls `poll` after every event that may concern it, and
// the coroutine continues if the condition that it waits for has become true:
//
//     PolledTask<bool> Migration::offer_mailbox()
//     {
//         send_offer();
//         Countdown const deadline(cell_, offer_timeout);
//         co_await until([&] { return is_accepted_; }, deadline); // see until.hpp
//         co_return is_accepted_;
//     }
//
// Callbacks therefore never resume a coroutine. They record what happened and have the owner poll,
// so destroying the task cancels it safely at any point where it waits. It is not thread-safe.

#include <coroutine>
#include <optional>
#include <type_traits>
#include <utility>

#include "values/assertion.hpp"

namespace janus::detail {

// What a suspended PolledTask waits for. A derived class adds `await_resume`.
class PollCondition {
public:
    virtual bool poll() = 0;

    bool await_ready() { return poll(); }
    template <class Promise> void await_suspend(std::coroutine_handle<Promise> caller) noexcept
    {
        caller.promise().condition = this;
    }

protected:
    ~PollCondition() = default;
};

// The part of a promise that holds the result.
template <class T> struct PolledResult {
    void return_value(T value) { result.emplace(std::move(value)); }
    std::optional<T> result;
};
template <> struct PolledResult<void> {
    void return_void() {}
};

// Owns the coroutine, which starts at the first `poll`.
template <class T = void> class [[nodiscard]] PolledTask final : public PollCondition {
public:
    struct promise_type : PolledResult<T> {
        PolledTask get_return_object() { return PolledTask(Handle::from_promise(*this)); }
        std::suspend_always initial_suspend() noexcept { return {}; }
        std::suspend_always final_suspend() noexcept { return {}; }
        void unhandled_exception() { throw; }

        PollCondition* condition = nullptr;
        bool is_running = false;
    };

    PolledTask(PolledTask&& other) noexcept : handle_(std::exchange(other.handle_, {})) {}
    PolledTask& operator=(PolledTask other) noexcept
    {
        std::swap(handle_, other.handle_);
        return *this;
    }
    ~PolledTask()
    {
        if (handle_) {
            handle_.destroy();
        }
    }

    // Starts or continues the coroutine if it can run, and returns whether it has finished. The
    // coroutine must not poll or destroy its own task. An exception from the coroutine propagates
    // to the caller, after which the task may only be destroyed.
    bool poll() override
    {
        promise_type& promise = handle_.promise();
        JANUS_ASSERT(!promise.is_running);
        if (!handle_.done()) {
            promise.is_running = true;
            if (promise.condition == nullptr || promise.condition->poll()) {
                handle_.resume();
            }
            promise.is_running = false;
        }
        return handle_.done();
    }

    // Returns the result of a finished task. Call it at most once.
    T take()
    {
        JANUS_ASSERT(handle_.done());
        if constexpr (!std::is_void_v<T>) {
            return std::move(*handle_.promise().result);
        }
    }

    // One PolledTask can await another.
    T await_resume() { return take(); }

private:
    using Handle = std::coroutine_handle<promise_type>;

    explicit PolledTask(Handle handle) : handle_(handle) {}

    Handle handle_;
};

// The awaitable that `until` returns.
template <class Predicate> class [[nodiscard]] Until final : public PollCondition {
public:
    explicit Until(Predicate predicate) : predicate_(std::move(predicate)) {}

    bool poll() override { return predicate_(); }
    void await_resume() const noexcept {}

private:
    Predicate predicate_;
};

// Suspends a PolledTask until `predicate()` returns true. The predicate must be trivially
// destructible, so capture by reference, because g++ 12 may destroy a lambda in a `co_await` twice.
template <class Predicate> Until<Predicate> until(Predicate predicate)
{
    static_assert(std::is_trivially_destructible_v<Predicate>);
    return Until<Predicate>(std::move(predicate));
}

} // namespace janus::detail
