#pragma once
// spawn_blocking(f): awaits a function that blocks its thread. It runs on a side thread while the
// actor waits without holding a worker; what it returns or throws comes back to the actor. In a
// simulation it runs at once, where it is awaited. If the actor ends or its task is cancelled
// meanwhile the function still runs to its end and its result is dropped. Awaited in an actor or in
// `main`.

#include <atomic>
#include <coroutine>
#include <exception>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/option.hpp>
#include <janus/task.hpp>
#include <janus/values/unit.hpp>

namespace janus {

namespace detail {

// Shared by the awaiting coroutine and the side thread.
class BlockingJob {
public:
    BlockingJob();
    BlockingJob(BlockingJob const&) = delete;
    BlockingJob& operator=(BlockingJob const&) = delete;
    virtual ~BlockingJob();

    // Does the work and finishes.
    virtual void run() noexcept = 0;
    // Sees to it that it gets done; called once. By default on a side thread.
    virtual void start(std::shared_ptr<BlockingJob> const& self);

    // Of the side thread: the result is there.
    void finish() noexcept;
    bool is_finished() const noexcept { return finished_.load(std::memory_order_acquire); }
    // Of the actor. After `leave` the cell is not touched any more.
    void wait_in(Cell& cell) noexcept;
    void leave() noexcept;

private:
    struct Rendezvous;

    std::atomic<bool> finished_{false};
    std::unique_ptr<Rendezvous> rendezvous_;
};

template <class F> class BlockingCall final : public BlockingJob {
public:
    using R = std::invoke_result_t<F&>;
    using Value = std::conditional_t<std::is_void_v<R>, Unit, R>;

    explicit BlockingCall(F function) : function_(std::move(function)) {}

    void run() noexcept override
    {
        try {
            if constexpr (std::is_void_v<R>) {
                function_();
                value_.emplace();
            } else {
                value_.emplace(function_());
            }
        } catch (...) {
            failure_ = std::current_exception();
        }
        finish();
    }
    Value take()
    {
        if (failure_) {
            // The side thread may hold the job for longer, and is not to be the one that frees it.
            std::rethrow_exception(std::exchange(failure_, nullptr));
        }
        return std::move(*value_);
    }

private:
    F function_;
    Option<Value> value_;
    std::exception_ptr failure_;
};

class [[nodiscard]] BlockingWait : Waiter {
public:
    explicit BlockingWait(std::shared_ptr<BlockingJob> job, WaitsFor what = WaitsFor::work)
        : Waiter{.ready = &BlockingWait::is_ready, .cancellable = true, .waits_for = what},
          job_(std::move(job))
    {}
    BlockingWait(BlockingWait const&) = delete;
    BlockingWait& operator=(BlockingWait const&) = delete;
    ~BlockingWait() { job_->leave(); }

    bool await_ready() const noexcept { return false; }
    bool await_suspend(std::coroutine_handle<> caller);
    void await_resume() const;

private:
    static bool is_ready(Waiter const& waiter) noexcept;

    std::shared_ptr<BlockingJob> job_;
    mutable bool has_started_ = false;
    mutable std::exception_ptr failure_; // to start
};

} // namespace detail

template <class F> Task<std::invoke_result_t<F&>> spawn_blocking(F function)
{
    auto job = std::make_shared<detail::BlockingCall<F>>(std::move(function));
    detail::BlockingWait waiting(job);
    co_await waiting;
    if constexpr (std::is_void_v<std::invoke_result_t<F&>>) {
        job->take();
        co_return;
    } else {
        co_return job->take();
    }
}

// `spawn_blocking` of a call with these arguments.
template <class F, class... Arguments> auto spawn_blocking_with(F function, Arguments... arguments)
{
    return spawn_blocking(
        [function, ... given = std::move(arguments)]() mutable { return function(given...); });
}

} // namespace janus
