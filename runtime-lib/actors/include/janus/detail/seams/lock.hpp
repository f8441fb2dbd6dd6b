#pragma once
// Lock is a small mutex for rarely contended paths, such as the shared run queue, timers and the
// memory depot. Without contention it costs two atomic operations, and waiters sleep. Never hold it
// while user code runs.

#include <atomic>
#include <cstdint>

namespace janus::detail {

class Lock {
public:
    void lock() noexcept
    {
        std::uint32_t expected = 0;
        if (!state_.compare_exchange_strong(expected, 1, std::memory_order_acquire,
                                            std::memory_order_relaxed)) [[unlikely]] {
            lock_slowly();
        }
    }
    void unlock() noexcept
    {
        if (state_.exchange(0, std::memory_order_release) == 2) [[unlikely]] {
            wake_one();
        }
    }

private:
    void lock_slowly() noexcept;
    void wake_one() noexcept;

    std::atomic<std::uint32_t> state_{0}; // 0 is free, 1 held, and 2 held with possible sleepers
};

// A lock for critical sections of a few dozen instructions. It costs one atomic operation, and
// waiters spin and then yield the CPU.
class SpinLock {
public:
    void lock() noexcept
    {
        while (is_held_.exchange(true, std::memory_order_acquire)) [[unlikely]] {
            wait();
        }
    }
    void unlock() noexcept { is_held_.store(false, std::memory_order_release); }

private:
    void wait() const noexcept;

    std::atomic<bool> is_held_{false};
};

template <class L> class LockGuard {
public:
    explicit LockGuard(L& lock) noexcept : lock_(lock) { lock_.lock(); }
    ~LockGuard() { lock_.unlock(); }
    LockGuard(LockGuard const&) = delete;
    LockGuard& operator=(LockGuard const&) = delete;

private:
    L& lock_;
};

} // namespace janus::detail
