#pragma once
// A LockstepThread lets code that blocks its thread, such as `Node::stop`, run beside a simulation.
// The code gets a thread of its own, but that thread and the simulator's never run at the same
// time, so the run stays deterministic.

#include <atomic>
#include <exception>
#include <functional>

#include "seams/threads.hpp"

namespace janus::detail {

class LockstepThread {
public:
    /// The function begins to run at the first `try_finish`.
    explicit LockstepThread(std::function<void()> function);
    /// Unwinds the function if it is still waiting.
    ~LockstepThread();
    LockstepThread(LockstepThread const&) = delete;
    LockstepThread& operator=(LockstepThread const&) = delete;

    /// Runs the function until it has to wait, and returns whether it has ended. Passes on the
    /// function's exception. Call it between two turns.
    bool try_finish();

    /// Returns the object whose function is running on this thread, or null.
    static LockstepThread* of_this_thread() noexcept;
    /// Lets the simulation continue until `is_ready` returns true. Only the function may call it.
    void wait_until(std::function<bool()> is_ready);

private:
    enum class State : std::uint8_t { waiting, running, unwinding, ended };

    void run(std::function<void()> const& function);
    void set_state(State state);
    void block_while(State state);
    void await_resumption();

    std::atomic<State> state_{State::waiting};
    EventCount changes_;
    std::function<bool()> is_ready_ = [] { return true; };
    std::exception_ptr failure_;
    pthread_t const thread_;
};

} // namespace janus::detail
