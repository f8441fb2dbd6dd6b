#pragma once
// A Worker is one thread's run queue. The `lifo` slot holds the most recently woken actor, so that
// a message is usually handled on the core that has it in its cache. Other workers can steal from
// the ring, and what does not fit into it goes to the shared queue. While the owner is in a long
// turn, another thread can also take over its private state. For that, the owner sets `inside` and
// reads `taken`, the other thread does the reverse, and an asymmetric barrier orders the two.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include <pthread.h>

#include <janus/detail/scheduler/runnable.hpp>

#include "platform/stack_sample.hpp"
#include "scheduler/steal_trial.hpp"
#include "scheduler/time_slice.hpp"
#include "scheduler/timer_wheel.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Scheduler;

struct alignas(128) Worker {
    static constexpr std::uint32_t ring_size = 2048;
    // Consecutive LIFO turns before the ring is served
    static constexpr std::uint32_t lifo_limit = 64;

    Worker(Scheduler& owner, std::uint32_t number) : scheduler(&owner), id(number) {}

    Scheduler* const scheduler;
    std::uint32_t const id;
    std::uint32_t lifo_runs = 0;
    Runnable* lifo = nullptr;
    Runnable* free = nullptr; // the worker's free list of cells
    std::uint32_t free_count = 0;
    bool called_watcher = false;
    bool expects_input = false; // a reply or the next request may arrive within microseconds
    // Actors that wait for a reply with a distant deadline and have no timer yet. Most get their
    // reply before this list is flushed. The others are woken and then arm their timers.
    std::atomic<std::uint32_t> deferred_count{0};
    std::int64_t deferred_since = 0; // coarse milliseconds
    std::array<Runnable*, 8192> deferred{};
    std::atomic<std::uint64_t> picks{0};
    std::atomic<std::uint64_t> messages{0};    // excludes the first message of each turn
    std::atomic<std::uint64_t> preemptions{0}; // turns that ended in the middle of a loop
    StealTrial trial;                          // judges this worker's steals
    std::atomic<Runnable*> running{nullptr};   // null while idle
    std::atomic<bool> others_first{false};     // the next pick prefers the queues to `lifo`
    std::atomic<bool> inside{false};           // the owner is accessing its private state
    std::atomic<bool> taken{false};    // the private state is taken over until the turn ends
    std::atomic<bool> replaced{false}; // the thread ends after its turn
    std::atomic<bool> overdue{false};  // the turn has lasted longer than the shutdown timeout
    std::atomic<bool> ended{false};    // the thread runs no more turns
    Lock taking;
    std::atomic<std::int64_t> busy_since_ns{0}; // when the worker last found work after being idle
    std::atomic<std::uint64_t> picks_when_idle{0}; // the value of `picks` at that time
    std::uint64_t dice = 0;                        // the state for fair choices in `select`
    TimerWheel timers;
    TimeSlice slice;
    pthread_t thread{};                     // the thread that runs this worker; guarded by `taking`
    platform::SampledThread sampled_thread; // the same thread; set before its first turn
    alignas(128) std::atomic<std::uint32_t> head{0};
    alignas(128) std::atomic<std::uint32_t> tail{0};
    std::array<std::atomic<Runnable*>, ring_size> ring{};

    std::uint32_t queued() const noexcept
    {
        return tail.load(std::memory_order_relaxed) - head.load(std::memory_order_relaxed);
    }

    // Adds to `messages`. Call it only on the worker's thread.
    void count_messages(std::uint64_t more) noexcept
    {
        messages.store(messages.load(std::memory_order_relaxed) + more, std::memory_order_relaxed);
    }

    // Called when a loop continues after yielding. Only the worker's thread may call this function
    // and the next two.
    void begin_slice() noexcept;
    // Called when the loop has used up its iterations. Returns whether it was granted more.
    bool extend_slice(Runnable& runnable) noexcept;
    // Called when a loop in the running actor yields.
    void preempt() noexcept
    {
        others_first.store(true, std::memory_order_relaxed);
        preemptions.store(preemptions.load(std::memory_order_relaxed) + 1,
                          std::memory_order_relaxed);
    }

    // Returns whether nothing is queued. Call it only on the worker's thread.
    bool is_empty() noexcept
    {
        if (!enter()) {
            return false;
        }
        bool const has_next = lifo != nullptr;
        leave();
        return !has_next && queued() == 0;
    }

    // Schedules the runnable to run next on this worker.
    void schedule(Runnable& runnable) noexcept
    {
        if (!enter()) [[unlikely]] {
            push_elsewhere(runnable);
            return;
        }
        Runnable* const before = lifo;
        lifo = &runnable;
        leave();
        if (before != nullptr) {
            push_back(*before);
        }
    }
    // Schedules the runnable after everything that is queued here.
    void push_back(Runnable& runnable) noexcept;
    Runnable* pick() noexcept;
    // Like `pick`, but ignores the shared queue.
    Runnable* pick_own() noexcept;
    /// Promises to wake the actor within a few milliseconds. Returns false if this worker cannot
    /// promise that, because it has been taken over.
    bool defer_wake_up(Runnable& runnable) noexcept
    {
        if (deferred_count.load(std::memory_order_relaxed) == deferred.size()) [[unlikely]] {
            flush_deferred();
        }
        if (!enter()) [[unlikely]] {
            return false;
        }
        std::uint32_t const count = deferred_count.load(std::memory_order_relaxed);
        deferred[count] = &runnable;
        deferred_count.store(count + 1, std::memory_order_relaxed);
        leave();
        return true;
    }
    /// Wakes all actors in `deferred`, which is empty afterwards. Only on the worker's own thread.
    void flush_deferred() noexcept;
    // Steals half of the victim's ring and returns one of the stolen actors, or null.
    Runnable* steal_from(Worker& victim) noexcept;

    // Moves everything that waits on this worker to the shared queue. Another thread calls it.
    // Returns false if the owner is accessing its private state.
    bool take_over() noexcept;
    // Reclaims the private state after a takeover. Returns false if the worker has been replaced.
    bool come_back() noexcept;
    // Takes the worker over for the rest of its thread. Returns false if its turn has ended
    // meanwhile.
    bool retire() noexcept;
    // Prepares a worker whose thread has ended for a new thread.
    void reinstate() noexcept;
    bool is_replaced() const noexcept { return replaced.load(std::memory_order_relaxed); }
    bool is_lost() const noexcept
    {
        return overdue.load(std::memory_order_acquire) && !ended.load(std::memory_order_acquire);
    }
    // Moves the remaining work to the shared queue when the thread ends.
    void hand_over() noexcept;

private:
    bool enter() noexcept
    {
        inside.store(true, std::memory_order_relaxed);
        // A compiler barrier is enough here, because `take_over` forces the CPU barrier.
        asm volatile("" : : : "memory");
        if (taken.load(std::memory_order_relaxed)) [[unlikely]] {
            leave();
            return false;
        }
        return true;
    }
    void leave() noexcept { inside.store(false, std::memory_order_release); }
    Runnable* take_lifo() noexcept;
    void look_at_clock() noexcept;
    // If a steal did not pay off, moves this worker's queue to the shared queue and returns true.
    bool gives_back() noexcept;
    void share_ring() noexcept;
    Runnable* pop_ring() noexcept;
    void push_elsewhere(Runnable& runnable) noexcept;
    void wake_deferred(std::uint32_t count) noexcept;
};

} // namespace janus::detail
