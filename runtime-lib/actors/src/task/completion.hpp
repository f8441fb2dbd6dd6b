#pragma once
// Completion lets a coroutine wait for a result that arrives through a callback:
//
//     Completion<LoadResult> reading(cell);          Completion<LoadResult> const reading;
//     store.read(key, reading.callback());           store.read(key, reading.callback());
//     LoadResult row = co_await reading;             auto waiting = reading.wait(deadline);
//                                                    bool const is_done = co_await waiting;
//
// The left form is for a PolledTask, and the right one for an actor. Copies share the result, and
// all of them may be destroyed before the callback runs.

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <janus/task.hpp>

#include "seams/lock.hpp"
#include "task/until.hpp"

namespace janus::detail {

/// The part of a Completion that does not depend on the type of the result. It is thread-safe.
class CompletionSignal {
public:
    /// `notify` may be empty.
    explicit CompletionSignal(std::function<void()> notify) : notify_(std::move(notify)) {}

    /// Returns true for the first caller, which must store the result and then call `finish`.
    bool try_claim() noexcept { return !is_claimed_.exchange(true, std::memory_order_relaxed); }
    void finish();
    bool is_done() const noexcept { return is_done_.load(std::memory_order_acquire); }
    static Task<bool> wait(std::shared_ptr<CompletionSignal> signal, Deadline deadline,
                           WaitsFor what);

private:
    class Registration;

    std::function<void()> const notify_;
    std::atomic<bool> is_claimed_{false};
    std::atomic<bool> is_done_{false};
    Lock lock_;
    std::vector<Cell*> waiters_; // the actors that are in `wait`
};

template <class T> class Completion final : public PollCondition {
public:
    /// Creates a completion for which actors `wait`.
    Completion() : Completion(std::function<void()>()) {}
    /// Creates a completion for a PolledTask. The callback calls `notify`, which must have the task
    /// polled, and must be harmless after the task has been destroyed.
    explicit Completion(std::function<void()> notify)
        : state_(std::make_shared<State>(std::move(notify)))
    {}
    /// Creates a completion for a PolledTask that is polled in the turns of `cell`. Its callback
    /// must be called, because the node is not idle until then.
    explicit Completion(Cell& cell)
        : Completion([&cell, &runtime = *cell.runtime] {
              wake(cell);
              runtime.end_pending();
          })
    {
        pending_in_ = cell.runtime;
    }

    /// Returns the function that takes the result; ask for it only once. Any thread may call the
    /// function, and calls after the first are ignored.
    auto callback() const
    {
        if (pending_in_ != nullptr) {
            pending_in_->begin_pending();
        }
        return [state = state_](T value) {
            if (state->try_claim()) {
                state->value.emplace(std::move(value));
                state->finish();
            }
        };
    }

    bool is_done() const noexcept { return state_->is_done(); }
    /// Returns the result, which must have arrived. A sole reader may move from it.
    T& result() const
    {
        JANUS_ASSERT(is_done());
        return *state_->value;
    }
    /// Suspends an actor like `until`, and yields whether the result has arrived. Several actors
    /// may wait, and their node may end before the callback runs.
    Task<bool> wait(Deadline deadline, WaitsFor what = WaitsFor::others) const
    {
        return CompletionSignal::wait(state_, deadline, what);
    }

    bool poll() override { return is_done(); }
    T await_resume() { return std::move(result()); }

private:
    struct State : CompletionSignal {
        using CompletionSignal::CompletionSignal;
        std::optional<T> value;
    };

    std::shared_ptr<State> state_;
    Runtime* pending_in_ = nullptr;
};

} // namespace janus::detail
