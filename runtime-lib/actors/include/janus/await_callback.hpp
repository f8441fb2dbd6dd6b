#pragma once
// `await_callback`, with which an actor waits for a library that calls back on its own threads.

#include <atomic>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <type_traits>
#include <utility>

#include <janus/detail/task/spawn_blocking.hpp>
#include <janus/task.hpp>

namespace janus {

namespace detail {

// The state that the waiting coroutine shares with its completers.
template <class T> struct CallbackJob final : BlockingJob {
    void start(std::shared_ptr<BlockingJob> const&) override { on_start(); }
    void run() noexcept override {} // so that a simulation calls `start` too

    // Only the first call has an effect.
    void complete(std::optional<UnitIfVoid<T>> result, std::exception_ptr error)
    {
        if (!is_claimed.test_and_set()) {
            if (result) {
                value.emplace(*std::move(result));
            }
            failure = std::move(error);
            finish();
        }
    }

    std::function<void()> on_start; // refers to the waiting coroutine, which alone calls it
    std::atomic_flag is_claimed;
    std::optional<UnitIfVoid<T>> value;
    std::exception_ptr failure;
};

} // namespace detail

/// Ends the wait of `await_callback`. It may be copied, and any thread may call it at any time,
/// even after the waiting actor or its system has ended. Only the first call has an effect.
template <class T = void> class Completer {
public:
    /// Used by `await_callback`.
    explicit Completer(std::shared_ptr<detail::CallbackJob<T>> const& job)
        : job_(job.get(), [job](auto*) { job->complete(std::nullopt, nullptr); })
    {}

    /// Makes the wait yield `value`.
    void operator()(detail::UnitIfVoid<T> value) const
    {
        job_->complete(std::move(value), nullptr);
    }
    /// Ends a wait that has no result.
    void operator()() const
        requires std::is_void_v<T>
    {
        job_->complete(Unit{}, nullptr);
    }
    /// Makes the wait throw `error`.
    void fail(std::exception_ptr error) const { job_->complete(std::nullopt, std::move(error)); }

private:
    std::shared_ptr<detail::CallbackJob<T>> job_; // the last copy ends the wait without a value
};

/// Calls `start` with a `Completer<T>`, and suspends the calling actor, task or `main` until that
/// is called. Yields its value. Throws what `start` throws or `fail` is given, and
/// `std::runtime_error` if all copies of the completer are destroyed unused.
///
/// `start` runs in the caller's turn, and in a grain only after the earlier turns are stored. If
/// the caller is cancelled or killed, the operation is not waited for, so it must own all that it
/// uses.
template <class T = void>
Task<T> await_callback(std::type_identity_t<std::function<void(Completer<T>)>> start)
{
    auto const job = std::make_shared<detail::CallbackJob<T>>();
    job->on_start = [&] { start(Completer<T>(job)); };
    detail::BlockingWait waiting(job);
    co_await waiting;
    if (job->failure) {
        std::rethrow_exception(std::exchange(job->failure, nullptr));
    }
    if (!job->value) {
        throw std::runtime_error("await_callback: the completer was destroyed without a call");
    }
    if constexpr (!std::is_void_v<T>) {
        co_return *std::move(job->value);
    }
}

} // namespace janus
