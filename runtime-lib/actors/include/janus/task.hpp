#pragma once
// Task, the coroutine type of functions that can suspend.

#include <coroutine>
#include <exception>
#include <type_traits>
#include <utility>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/own_awaiter.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/option.hpp>
#include <janus/values/language/callbacks.hpp>
#include <janus/values/light_utilities.hpp>
#include <janus/values/unit.hpp>

namespace janus {

template <class T = void> class Task;
template <class T> class RecursiveCall;

namespace detail {

// Makes the turn resume `caller` next. This avoids symmetric transfer, which g++ compiles to a real
// call in unoptimised builds, so that the stack would grow with every completed task.
void continue_with(std::coroutine_handle<> caller) noexcept;

// Allocates like `allocate_block`, and remembers the size for a RecursiveCall.
void* allocate_large_frame(std::size_t size);

// The part of a task's promise that does not depend on the type of the result.
struct TaskPromiseBase : AwaitsOwnAwaiters {
    static void* operator new(std::size_t size)
    {
        constexpr std::size_t large_frame = 2 * largest_block;
        return size > large_frame ? allocate_large_frame(size) : allocate_block(size);
    }
    static void operator delete(void* frame, std::size_t size) noexcept { free_block(frame, size); }

    std::coroutine_handle<> caller; // set once the task has suspended its caller
    std::exception_ptr failure;

    struct FinalAwaiter {
        TaskPromiseBase& promise;

        bool await_ready() noexcept { return false; }
        void await_suspend(std::coroutine_handle<>) noexcept
        {
            if (promise.caller) {
                continue_with(promise.caller);
            }
        }
        void await_resume() noexcept {}
    };

    std::suspend_always initial_suspend() noexcept { return {}; }
    FinalAwaiter final_suspend() noexcept { return FinalAwaiter{*this}; }
    void unhandled_exception() noexcept { failure = std::current_exception(); }
};

template <class T> struct TaskPromise : TaskPromiseBase {
    static_assert(
        alignof(T) <= block_alignment,
        "the result of a Task cannot be aligned to more than 16 bytes; return a pointer to it");

    TaskPromise() noexcept {}
    ~TaskPromise()
    {
        if (has_value) {
            value.~T();
        }
    }

    Task<T> get_return_object() noexcept { return Task<T>(static_cast<TaskPromiseBase&>(*this)); }
    // The parameter is taken by value so that a Result built from an error records the source
    // location of the `co_return`.
    void return_value(T result)
    {
        // A coroutine returns again if it catches an exception from the destructor of a variable.
        if (has_value) {
            has_value = false;
            value.~T();
        }
        ::new (static_cast<void*>(&value)) T(std::move(result));
        has_value = true;
    }

    // A union with a flag compiles faster than an Option.
    union {
        T value;
    };
    bool has_value = false;
};

template <> struct TaskPromise<void> : TaskPromiseBase {
    Task<void> get_return_object() noexcept;
    void return_void() noexcept {}
};

// Owns the coroutine of a Task, and has all methods that do not depend on the type of the result.
class TaskHandle : OwnAwaiter {
public:
    TaskHandle() noexcept = default;
    // A promise has the same place in every frame, because none is aligned to more than 16 bytes.
    explicit TaskHandle(TaskPromiseBase& promise) noexcept : handle_(Handle::from_promise(promise))
    {}
    TaskHandle(TaskHandle&& other) noexcept : handle_(detail::take_and_reset(other.handle_)) {}
    TaskHandle& operator=(TaskHandle&& other) noexcept
    {
        detail::swap_scalars(handle_, other.handle_);
        return *this;
    }
    ~TaskHandle()
    {
        if (handle_) {
            handle_.destroy();
        }
    }

    /// Returns whether the task is complete.
    bool await_ready() const noexcept { return !handle_ || handle_.done(); }
    /// Starts the task on this thread. The caller suspends only if the task suspends.
    bool await_suspend(std::coroutine_handle<> caller)
    {
        handle_.resume();
        if (handle_.done()) {
            return false;
        }
        handle_.promise().caller = caller;
        return true;
    }

private:
    template <class> friend class janus::Task;
    template <class> friend class janus::RecursiveCall;
    using Handle = std::coroutine_handle<TaskPromiseBase>;

    // Returns the promise of a task that has ended, or rethrows the task's exception.
    TaskPromiseBase& finished_promise() const
    {
        TaskPromiseBase& promise = handle_.promise();
        if (promise.failure) {
            std::rethrow_exception(std::exchange(promise.failure, nullptr));
        }
        return promise;
    }

    Handle handle_;
};

template <class T, class Other> Task<T> without_value(Task<Other> task);

// True if a task that yields `Other` can serve as a task that yields `T`. This lets a function that
// cannot fail be used where one that returns a Result is expected.
template <class T, class Other>
concept WidensResult =
    !Nothing<T> && !Nothing<Other> && !std::is_same_v<T, Other> && detail::Converts<Other, T>;

template <class T, class Other> Task<T> converted(Task<Other> task);

} // namespace detail

/// Represents a call that can suspend and that finally yields a `T`.
///
/// The call starts when the task is awaited, and runs in the turns of the awaiting actor. If it
/// ends with an exception, awaiting the task rethrows the exception. A task belongs to one actor,
/// and no other thread may touch it. It can be moved, and assigning to it swaps the two calls.
///
/// A task can await only the awaitables of Janus. For other libraries, see `await_callback`.
template <class T> class [[nodiscard]] Task : public detail::TaskHandle {
public:
    /// The promise type that C++ coroutines require.
    using promise_type = detail::TaskPromise<T>;
    /// The type of the result.
    using value_type = T;

    /// Creates a `Task<void>` that is already complete.
    Task() noexcept
        requires std::is_void_v<T>
    {}
    /// Converts between `Task<void>` and `Task<Unit>`. Generic code uses `Unit` for an absent
    /// result.
    template <class Other>
        requires(detail::OtherNothing<T, Other>)
    Task(Task<Other> task) : Task(detail::without_value<T>(std::move(task)))
    {}
    /// Wraps a task whose result converts to `T`.
    template <class Other>
        requires(detail::WidensResult<T, Other>)
    Task(Task<Other> task) : Task(detail::converted<T>(std::move(task)))
    {}

    /// Returns the result, or rethrows the task's exception. Destroys the call's parameters.
    inline T await_resume() // Without the keyword, clang does not inline this for a Result.
    {
        if constexpr (std::is_void_v<T>) {
            if (!handle_) {
                return;
            }
        }
        TaskHandle const finished(static_cast<TaskHandle&&>(*this));
        if constexpr (std::is_void_v<T>) {
            finished.finished_promise();
        } else {
            return std::move(static_cast<promise_type&>(finished.finished_promise()).value);
        }
    }

private:
    friend promise_type;
    explicit Task(detail::TaskPromiseBase& promise) noexcept : TaskHandle(promise) {}
};

namespace detail {

inline Task<void> TaskPromise<void>::get_return_object() noexcept
{
    return Task<void>(static_cast<TaskPromiseBase&>(*this));
}

template <class T, class Other> Task<T> without_value(Task<Other> task)
{
    co_await task;
    if constexpr (!std::is_void_v<T>) {
        co_return T{};
    }
}

template <class T, class Other> Task<T> converted(Task<Other> task)
{
    Other value = co_await task;
    co_return T(std::move(value));
}

} // namespace detail

} // namespace janus
