#pragma once
// spawn_blocking(f) runs a blocking function on the blocking pool, while the awaiting actor, task
// or `main` frees its worker. The result or exception is passed back to the caller. If the caller
// ends or is cancelled meanwhile, the function still runs to completion and its result is dropped.
// In a simulation the function runs inline.

#include <atomic>
#include <coroutine>
#include <exception>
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

// The state that the awaiting coroutine shares with the pool thread.
class BlockingJob {
public:
    BlockingJob();
    BlockingJob(BlockingJob const&) = delete;
    BlockingJob& operator=(BlockingJob const&) = delete;
    virtual ~BlockingJob();

    // Does the work and then calls `finish`.
    virtual void run() noexcept = 0;
    // Schedules the work, by default on the blocking pool. It is called once.
    virtual void start(std::shared_ptr<BlockingJob> const& self);

    // Called by the pool thread when the result is ready.
    void finish() noexcept;
    bool is_finished() const noexcept { return finished_.load(std::memory_order_acquire); }
    // Called by the actor. After `leave`, the job no longer touches the cell.
    void wait_in(Cell& cell) noexcept;
    void leave() noexcept;

private:
    struct Rendezvous;

    std::atomic<bool> finished_{false};
    std::unique_ptr<Rendezvous> rendezvous_;
};

// A job that calls a function, and keeps its result or its exception.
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
            // Take the exception, so that it is not freed on the pool thread, which may hold the
            // job longer.
            std::rethrow_exception(std::exchange(failure_, nullptr));
        }
        return std::move(*value_);
    }

private:
    F function_;
    Option<Value> value_;
    std::exception_ptr failure_;
};

// Starts a job and waits for it. In a grain, the job starts only after the earlier turns are
// committed. Awaiting it throws `Cancelled` if the caller is cancelled first.
class [[nodiscard]] BlockingWait : Waiter {
public:
    explicit BlockingWait(std::shared_ptr<BlockingJob> job, WaitsFor what = WaitsFor::work)
        : Waiter{.ready = &BlockingWait::poll_job, .cancellable = true, .waits_for = what},
          job_(std::move(job))
    {}
    BlockingWait(BlockingWait const&) = delete;
    BlockingWait& operator=(BlockingWait const&) = delete;
    ~BlockingWait() { job_->leave(); }

    bool await_ready() const noexcept { return false; }
    bool await_suspend(std::coroutine_handle<> caller);
    void await_resume() const;

private:
    static bool poll_job(Waiter const& waiter) noexcept;

    std::shared_ptr<BlockingJob> job_;
    mutable bool has_started_ = false;
    mutable std::exception_ptr failure_; // set if the job could not be started
};

} // namespace detail

/// Returns a task that runs `function` on the blocking pool and yields its result. The function may
/// outlive the caller, so it must own all that it uses.
template <class F> Task<std::invoke_result_t<F&>> spawn_blocking(F function)
{
    auto job = std::make_shared<detail::BlockingCall<F>>(std::move(function));
    detail::BlockingWait waiting(job, detail::WaitsFor::io);
    co_await waiting;
    if constexpr (std::is_void_v<std::invoke_result_t<F&>>) {
        job->take();
        co_return;
    } else {
        co_return job->take();
    }
}

} // namespace janus
