#include "sim/lockstep_thread.hpp"

#include <utility>

#include "seams/thread_stack.hpp"
#include "seams/threshold.hpp"

namespace janus::detail {

namespace {

// It is not a `std::exception`, so that the function does not take it for an error of its own.
struct LockstepThreadAbandoned {};

thread_local constinit LockstepThread* own_lockstep_thread = nullptr;

} // namespace

LockstepThread::LockstepThread(std::function<void()> function)
    : thread_(start_program_thread(
          [this, call = std::move(function), choice = ThresholdScope::current()] {
              ThresholdScope const thresholds(choice);
              run(call);
          }))
{}

LockstepThread::~LockstepThread()
{
    set_state(State::unwinding);
    ::pthread_join(thread_, nullptr);
}

bool LockstepThread::try_finish()
{
    if (state_ == State::waiting && is_ready_()) {
        set_state(State::running);
        block_while(State::running);
    }
    if (failure_) {
        std::rethrow_exception(std::exchange(failure_, nullptr));
    }
    return state_ == State::ended;
}

LockstepThread* LockstepThread::of_this_thread() noexcept
{
    return own_lockstep_thread;
}

void LockstepThread::wait_until(std::function<bool()> is_ready)
{
    if (state_ == State::running && !is_ready()) {
        is_ready_ = std::move(is_ready);
        set_state(State::waiting);
        await_resumption();
    }
}

void LockstepThread::run(std::function<void()> const& function)
{
    own_lockstep_thread = this;
    try {
        await_resumption();
        function();
    } catch (LockstepThreadAbandoned const&) {
        return;
    } catch (...) {
        failure_ = std::current_exception();
    }
    set_state(State::ended);
}

void LockstepThread::set_state(State state)
{
    state_ = state;
    changes_.wake_all();
}

void LockstepThread::block_while(State state)
{
    for (std::uint32_t seen = changes_.epoch(); state_ == state; seen = changes_.epoch()) {
        changes_.sleep(seen);
    }
}

void LockstepThread::await_resumption()
{
    block_while(State::waiting);
    if (state_ == State::unwinding) {
        throw LockstepThreadAbandoned{};
    }
}

} // namespace janus::detail
