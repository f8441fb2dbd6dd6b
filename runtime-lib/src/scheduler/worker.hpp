#pragma once
// Worker: one thread's run queue. The slot `lifo` holds the actor that was made ready last: a
// message is usually answered on the core that has it in its cache. The ring can be stolen from;
// what does not fit goes to the runtime's shared queue. What only the owner touches can be taken
// over all the same while the owner is in a turn: it says when it is inside of its own things, and
// the taker makes sure by a barrier that both see what the other one said.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include <pthread.h>

#include <janus/detail/scheduler/runnable.hpp>

#include "scheduler/steal_trial.hpp"
#include "scheduler/time_slice.hpp"
#include "scheduler/timer_wheel.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Scheduler;

struct alignas(128) Worker {
    static constexpr std::uint32_t ring_size = 2048;
    static constexpr std::uint32_t lifo_limit = 64; // then the ring gets its turn

    Worker(Scheduler& owner, std::uint32_t number) : scheduler(&owner), id(number) {}

    // How far a turn has gone wrong; the watcher's notes.
    enum class Health : std::uint8_t { none, stuck, replaced };

    Scheduler* const scheduler;
    std::uint32_t const id;
    std::uint32_t lifo_runs = 0;
    Runnable* lifo = nullptr;
    Runnable* free = nullptr; // to be used anew by who runs on this worker
    std::uint32_t free_count = 0;
    bool called_watcher = false;
    // Actors that wait for an answer with a distant deadline. Most are answered before anybody
    // looks here; the rest are woken and then arm their timers.
    std::atomic<std::uint32_t> deferred_count{0};
    std::int64_t deferred_since = 0; // coarse milliseconds
    std::array<Runnable*, 8192> deferred{};
    std::atomic<std::uint64_t> picks{0};
    std::atomic<std::uint64_t> messages{0};    // beyond the first of a turn
    std::atomic<std::uint64_t> preemptions{0}; // turns that ended in the middle of a loop
    StealTrial trial;                          // of what this worker has stolen
    std::atomic<Runnable*> running{nullptr};   // in the turn of this pick; null while idle
    std::atomic<bool> others_first{false};     // the next pick looks at the queues first
    std::atomic<bool> inside{false};           // the owner is at its own things
    std::atomic<bool> taken{false};            // they are somebody else's until the turn ends
    std::atomic<Health> health{Health::none};
    std::atomic<bool> ended{false}; // the thread runs no more turns
    Lock taking;
    std::uint64_t dice = 0; // for fair choices in its turns
    TimerWheel timers;
    TimeSlice slice;
    pthread_t thread{}; // the owner; guarded by `taking`
    alignas(128) std::atomic<std::uint32_t> head{0};
    alignas(128) std::atomic<std::uint32_t> tail{0};
    std::array<std::atomic<Runnable*>, ring_size> ring{};

    std::uint32_t queued() const noexcept
    {
        return tail.load(std::memory_order_relaxed) - head.load(std::memory_order_relaxed);
    }

    // Only on its own thread.
    void count_messages(std::uint64_t more) noexcept
    {
        messages.store(messages.load(std::memory_order_relaxed) + more, std::memory_order_relaxed);
    }

    // The running actor goes on with a loop that gave way. Only on its own thread, as the next two.
    void begin_slice() noexcept;
    // It has used up its rounds. True: it has got more.
    bool extend_slice(Runnable& runnable) noexcept;
    // It gives way.
    void preempt() noexcept
    {
        others_first.store(true, std::memory_order_relaxed);
        preemptions.store(preemptions.load(std::memory_order_relaxed) + 1,
                          std::memory_order_relaxed);
    }

    // Only in a turn of its own.
    bool is_empty() noexcept
    {
        if (!enter()) {
            return false;
        }
        bool const has_next = lifo != nullptr;
        leave();
        return !has_next && queued() == 0;
    }

    // Runs soon, on this worker.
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
    // Runs after everything that is queued here.
    void push_back(Runnable& runnable) noexcept;
    Runnable* pick() noexcept;
    // Only what is queued here.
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
    // Takes half of the other one's ring and returns one of the actors.
    Runnable* steal_from(Worker& victim) noexcept;

    // By another thread: gives all that waits here to the others. False if the owner is not in a
    // turn.
    bool take_over() noexcept;
    // The turn has ended. False: the worker has been replaced.
    bool come_back() noexcept;
    // For good. False if the turn has ended after all.
    bool retire() noexcept;
    bool is_replaced() const noexcept
    {
        return health.load(std::memory_order_relaxed) == Health::replaced;
    }
    bool is_lost() const noexcept
    {
        return health.load(std::memory_order_acquire) != Health::none &&
               !ended.load(std::memory_order_acquire);
    }
    // The thread ends: the others take what is left.
    void hand_over() noexcept;

private:
    bool enter() noexcept
    {
        inside.store(true, std::memory_order_relaxed);
        // The compiler keeps the order; that the processor does is up to the one who takes over.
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
    // Work that did not pay to steal goes on: the others take what is queued here.
    bool gives_back() noexcept;
    void share_ring() noexcept;
    Runnable* pop_ring() noexcept;
    void push_elsewhere(Runnable& runnable) noexcept;
    void wake_deferred(std::uint32_t count) noexcept;
};

} // namespace janus::detail
