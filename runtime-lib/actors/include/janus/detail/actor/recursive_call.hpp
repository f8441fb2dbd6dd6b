#pragma once
// The frames of coroutines are on the heap, so the stack does not limit a recursion that waits.
// Generated code therefore awaits each call that can lead back to its caller as a RecursiveCall.
// The calls in progress form a list in their cell. Only the cell's turn may use them.

#include <coroutine>
#include <cstddef>
#include <source_location>
#include <utility>

#include <janus/task.hpp>

namespace janus {

namespace detail {

class RecursiveCallBase;

/// The recursive calls that are in progress in one cell.
class RecursiveCalls {
public:
    /// Makes the calls of a new task continue the recursion of its spawner, if there is one.
    void continue_from(RecursiveCalls const& spawner) noexcept;
    /// Destroys the suspended callees from the innermost outwards, which needs no recursion. Call
    /// it before the cell's root coroutine is destroyed.
    void destroy_all() noexcept;

private:
    friend RecursiveCallBase;

    RecursiveCallBase* innermost_ = nullptr;
    std::size_t inherited_depth_ = 0;
};

/// The untyped part of a RecursiveCall, which is a link of the list.
class RecursiveCallBase : OwnAwaiter {
public:
    RecursiveCallBase(RecursiveCallBase const&) = delete;
    RecursiveCallBase& operator=(RecursiveCallBase const&) = delete;

protected:
    RecursiveCallBase() = default;
    ~RecursiveCallBase() = default;

    /// Adds this call to the running cell's list. Panics with P008 if the recursion is too deep.
    void enter(void const* caller_frame, void const* callee_frame, std::source_location where);
    void leave() noexcept { calls_->innermost_ = outer_; }

private:
    friend RecursiveCalls;

    virtual void destroy_callee() noexcept = 0;

    // `enter` sets these.
    RecursiveCalls* calls_;
    RecursiveCallBase* outer_;
    void const* nursery_; // the innermost one that is open, or null
    std::size_t depth_;
};

} // namespace detail

/// Wraps a task, and is awaited once in its place. Awaiting it panics with P008 if the recursion is
/// too deep. Used by generated code.
template <class T = void> class RecursiveCall final : detail::RecursiveCallBase {
public:
    template <class Other>
    RecursiveCall(Task<Other> task, std::source_location where = std::source_location::current())
        : task_(std::move(task)), where_(where)
    {}

    bool await_ready() const noexcept { return false; }
    bool await_suspend(std::coroutine_handle<> caller)
    {
        enter(caller.address(), task_.handle_.address(), where_);
        return !task_.await_ready() && task_.await_suspend(caller);
    }
    T await_resume()
    {
        leave();
        return task_.await_resume();
    }

private:
    void destroy_callee() noexcept override { Task<T> const callee = std::move(task_); }

    Task<T> task_;
    std::source_location where_;
};

template <class T> RecursiveCall(Task<T>) -> RecursiveCall<T>;

} // namespace janus
