#pragma once
// How the runtime's own coroutines wait: for a condition, for a callback, or for a grain's commits.

#include <atomic>
#include <coroutine>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/mailbox.hpp>
#include <janus/task.hpp>

#include "message/effect_buffer.hpp"
#include "message/runtime.hpp"
#include "message/timer.hpp"
#include "seams/lock.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

// -- conditions
// `until(condition, deadline)` waits for a condition, and yields false if the deadline comes first.
// A timer ends the wait, but the code that makes the condition true must wake the waiting party.
// There is one overload for each kind of coroutine.

// The awaitable of `until` in a PolledTask.
template <class F> class [[nodiscard]] PolledUntil final : public PollCondition {
public:
    PolledUntil(F holds, Countdown const& deadline) : holds_(holds), deadline_(deadline) {}

    bool poll() override { return (has_held_ = holds_()) || deadline_.has_ended(); }
    bool await_resume() const noexcept { return has_held_; }

private:
    F holds_;
    Countdown const& deadline_;
    bool has_held_ = false;
};

/// Suspends a PolledTask until `holds()` returns true or the countdown has ended, and yields
/// whether the condition holds. Capture by reference, as for `until(predicate)`.
template <class F> PolledUntil<F> until(F holds, Countdown const& deadline)
{
    static_assert(std::is_trivially_destructible_v<F>);
    return PolledUntil<F>(holds, deadline);
}

/// Suspends a PolledTask until the countdown has ended.
inline auto until_end_of(Countdown const& pause)
{
    return until([&pause] { return pause.has_ended(); });
}

/// A point in time, in milliseconds of the runtime's clock.
using Deadline = std::int64_t;
inline constexpr Deadline no_deadline = TimerWheel::never;

/// Returns the deadline that is `time_ms` from now on the calling actor's node.
inline Deadline deadline_in(std::int64_t time_ms)
{
    return current_cell().runtime->instant_after(clamped_milliseconds(time_ms));
}

// The awaitable of `until` in an actor.
template <class F> class [[nodiscard]] ActorUntil : Waiter {
public:
    ActorUntil(F holds, Deadline deadline, WaitsFor what)
        : Waiter{.ready = &ActorUntil::poll_condition, .cancellable = true, .waits_for = what},
          deadline_(deadline), holds_(std::move(holds))
    {}

    bool await_ready() const { return may_continue(cell_) && (has_held_ = holds_()); }
    void await_suspend(std::coroutine_handle<> caller) noexcept
    {
        if (deadline_ != no_deadline) {
            arm(timer_, cell_, deadline_);
        }
        suspend(cell_, caller, *this);
    }
    bool await_resume() const
    {
        if (must_cancel(cell_) || (!has_held_ && !timer_.fired)) {
            throw Cancelled();
        }
        return has_held_;
    }

private:
    static bool poll_condition(Waiter const& waiter) noexcept
    {
        auto const& self = static_cast<ActorUntil const&>(waiter);
        return (self.has_held_ = self.holds_()) || self.timer_.fired;
    }

    Cell& cell_ = current_cell();
    Deadline const deadline_;
    F holds_;
    mutable bool has_held_ = false;
    Timer timer_;
};

/// Suspends the calling actor until `holds()` returns true or the deadline has passed, and yields
/// whether the condition holds. Throws Cancelled if the caller is cancelled, or if it is stopped
/// during a wait that a stop cuts short; see WaitsFor. Keep the result in a variable and await
/// that.
template <class F> ActorUntil<F> until(F holds, Deadline deadline, WaitsFor what = WaitsFor::others)
{
    return ActorUntil<F>(std::move(holds), deadline, what);
}

// -- callbacks
// Completion lets a coroutine wait for a result that arrives through a callback:
//
//     Completion<LoadResult> reading(cell);          Completion<LoadResult> const reading;
//     store.read(key, reading.callback());           store.read(key, reading.callback());
//     LoadResult row = co_await reading;             auto waiting = reading.wait(deadline);
//                                                    bool const is_done = co_await waiting;
//
// The left form is for a PolledTask, and the right one for an actor. Copies share the result, and
// all of them may be destroyed before the callback runs.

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
    std::list<Cell*> waiters_; // the actors that are in `wait`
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

// -- the commits of a grain
// A grain and its tasks act outside the program only after the grain's earlier turns are committed.
// Files, databases and other machines then never see state that may still be lost, and a query
// sees those turns. Call these functions in the turn of the cell that wants to act.

/// Begins a wait for the commits that are in flight now.
void mark_earlier_commits(Cell& cell);
/// Returns the state of those commits. The cell is woken when they are no longer pending.
EarlierCommits state_of_earlier_commits(Cell const& cell) noexcept;

/// Marks the commits and waits for them. Throws Cancelled if the caller is cancelled, or if it is a
/// task and a commit fails.
Task<> wait_for_earlier_commits(WaitsFor what = WaitsFor::io);

} // namespace janus::detail
