#pragma once
// Functions that start actors or act on the running actor: `spawn`, `self`, `stop_self`, `sleep`
// and `yield`. Call them from an actor, a task or `main`; they panic on other threads.

#include <coroutine>
#include <exception>
#include <source_location>
#include <utility>

#include <janus/actor_ref.hpp>
#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/detail/scheduler/current.hpp>

namespace janus {

namespace detail {

// Makes a cell current while its actor is constructed, then starts it.
class Spawning {
public:
    explicit Spawning(Runtime& runtime);
    ~Spawning();
    Spawning(Spawning const&) = delete;
    Spawning& operator=(Spawning const&) = delete;

    Cell& cell() { return *cell_; }
    // Takes ownership of the body and schedules the actor. The body is null if its constructor
    // threw `failure`.
    Address start(Body* body, std::exception_ptr failure);

private:
    Cell* cell_;
    Cell* outer_;
    Strand* outer_strand_;
};

// Returns the runtime of the running actor, task or `main`. Panics on other threads.
Runtime& current_runtime();

template <class T, class... Arguments>
ActorRef<MessageOf<T>> spawn_in(Runtime& runtime, Arguments&&... arguments)
{
    Spawning spawning(runtime);
    Body* body = nullptr;
    std::exception_ptr failure;
    try {
        body = new_actor_body<T>(spawning.cell(), std::forward<Arguments>(arguments)...);
    } catch (...) {
        failure = std::current_exception();
    }
    return ActorRef<MessageOf<T>>(spawning.start(body, std::move(failure)));
}

// Returns the address of the running actor. In a task, that is the actor that spawned the task.
Address own_address();
void stop_running(ExitReason reason);

} // namespace detail

/// Starts an actor of class `T` and returns its `ActorRef`. The constructor runs at once, and
/// `on_start` runs in the actor's first turn. The actor has no supervisor, so a crash ends it
/// permanently. An exception from the constructor is a crash of the new actor.
template <ActorClass T, class... Arguments> auto spawn(Arguments&&... arguments)
{
    return detail::spawn_in<T>(detail::current_runtime(), std::forward<Arguments>(arguments)...);
}

/// Returns a reference to the running actor, whose class must be `T`. In a task, returns the actor
/// that spawned the task.
template <ActorClass T> ActorRef<detail::MessageOf<T>> self()
{
    return ActorRef<detail::MessageOf<T>>(detail::own_address());
}

/// Stops the running actor after it has handled the messages that are already in its mailbox.
inline void stop_self(ExitReason reason = {})
{
    detail::stop_running(std::move(reason));
}

/// The awaitable that `sleep` returns.
class [[nodiscard]] Sleeping : detail::Waiter {
public:
    /// Used by `sleep`.
    Sleeping(Duration time, std::source_location where)
        : Waiter{.ready = &Sleeping::is_ready,
                 .cancellable = true,
                 .waits_for = detail::WaitsFor::time},
          time_(time), where_(where)
    {}
    Sleeping(Sleeping const&) = delete;
    Sleeping& operator=(Sleeping const&) = delete;

    /// Returns true if the duration is not positive.
    bool await_ready() const noexcept { return time_ <= Duration(); }
    /// Arms the timer and suspends the caller.
    void await_suspend(std::coroutine_handle<> caller)
    {
        detail::Cell& cell = detail::current_cell();
        detail::arm(timer_, cell, detail::due_after(cell, time_));
        detail::suspend(cell, caller, *this);
    }
    /// Throws `Cancelled` if the sleep was interrupted.
    void await_resume() const
    {
        if (time_ > Duration() && !is_ready(*this)) {
            throw Cancelled(where_);
        }
    }

private:
    static bool is_ready(Waiter const& waiter) noexcept
    {
        return static_cast<Sleeping const&>(waiter).timer_.fired.load(std::memory_order_acquire);
    }

    Duration time_;
    std::source_location where_;
    detail::Timer timer_;
};

/// Returns an awaitable that suspends the caller for at least `time` without blocking its thread.
/// It throws `Cancelled` if the caller is cancelled first.
inline Sleeping sleep(Duration time, std::source_location where = std::source_location::current())
{
    return Sleeping(time, where);
}

/// The awaitable that `yield` returns.
class [[nodiscard]] Yielding : detail::Waiter {
public:
    Yielding() : Waiter{&Yielding::is_ready} {}
    Yielding(Yielding const&) = delete;
    Yielding& operator=(Yielding const&) = delete;

    /// Returns false, because yielding always suspends.
    bool await_ready() const noexcept { return false; }
    /// Ends the caller's turn and puts it at the back of the run queue.
    void await_suspend(std::coroutine_handle<> caller)
    {
        detail::Cell& cell = detail::current_cell();
        detail::end_turn_soon(cell);
        detail::suspend(cell, caller, *this);
    }
    /// Does nothing.
    void await_resume() const noexcept {}

private:
    static bool is_ready(Waiter const&) noexcept { return true; }
};

/// Returns an awaitable that lets the other ready actors of this worker run first.
inline Yielding yield()
{
    return Yielding();
}

} // namespace janus
