#include "seams/lock.hpp"

#include "seams/threads.hpp"

namespace janus::detail {

void Lock::lock_slowly() noexcept
{
    constexpr int max_spins = 100; // a short wait costs less than going to sleep
    for (int spins = 0; spins < max_spins; ++spins) {
        std::uint32_t expected = 0;
        if (state_.load(std::memory_order_relaxed) == 0 &&
            state_.compare_exchange_strong(expected, 1, std::memory_order_acquire,
                                           std::memory_order_relaxed)) {
            return;
        }
    }
    // The state 2 means "held, possibly with sleepers". A thread that acquires the lock here leaves
    // it at 2, because other threads may still be asleep.
    while (state_.exchange(2, std::memory_order_acquire) != 0) {
        state_.wait(2, std::memory_order_relaxed);
    }
}

void SpinLock::wait() const noexcept
{
    constexpr unsigned max_spins = 200; // after that, the holder has probably been preempted
    for (unsigned spins = 0; is_held_.load(std::memory_order_relaxed); ++spins) {
        if (spins >= max_spins) {
            yield_thread();
        }
    }
}

void Lock::wake_one() noexcept
{
    // `notify_one` does nothing if it counts no sleeper, so it must not count before the unlock.
    std::atomic_thread_fence(std::memory_order_seq_cst);
    state_.notify_one();
}

} // namespace janus::detail
