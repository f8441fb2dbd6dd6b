#pragma once
// A Worker is one thread's run queue, with what that thread measures about its turns. It holds two
// heuristics, which come first: StealTrial for stealing, and TimeSlice for the length of a turn.

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include <pthread.h>

#include <janus/detail/scheduler/runnable.hpp>

#include "platform/platform.hpp"
#include "scheduler/timer_wheel.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

// StealTrial measures whether stealing actors from another worker pays off. Actors that mostly
// exchange messages run slower on two cores than on one, and the scheduler cannot see how much they
// compute per message. The stealing worker therefore compares the system's throughput before and
// after a steal. After a clear gain it steals eagerly for a while. Otherwise it returns the actors
// and backs off exponentially. Only that worker's thread may use it, except for `runs`.
class StealTrial {
public:
    // The work that all workers have done up to an instant.
    struct Sample {
        std::int64_t nanoseconds = 0;
        std::int64_t turns = 0;    // excludes turns that yielded inside a loop
        std::int64_t messages = 0; // excludes the first message of each turn
    };
    // `unknown` means that too few turns ran before the steal to provide a baseline.
    enum class Verdict : std::uint8_t { open, paid, lost, unknown };

    // A new system speeds up by itself as its page faults subside, which would distort a trial.
    static bool is_too_early(Sample now) noexcept { return now.nanoseconds < warm_up; }
    // Returns whether turns are long enough to be worth their own core.
    static bool is_heavy(Sample before, Sample now) noexcept
    {
        return rate(before, now) < min_light_rate;
    }

    // Starts a trial for a steal at `now`. Work had been waiting since `before`.
    void begin(Sample before, Sample now) noexcept
    {
        rate_before_ = rate(before, now);
        turn_time_ = (now.nanoseconds - before.nanoseconds) /
                     std::max<std::int64_t>(now.turns - before.turns, 1);
        has_baseline_ = now.turns - before.turns >= min_turns;
        begun_ = now;
        runs_.store(true, std::memory_order_relaxed);
    }
    bool runs() const noexcept { return runs_.load(std::memory_order_relaxed); }

    // Returns whether `judge` can decide. Check it first, because sampling slows the other workers.
    bool is_due(std::int64_t nanoseconds) const noexcept
    {
        return runs() && nanoseconds - begun_.nanoseconds >= duration;
    }

    Verdict judge(Sample now) noexcept
    {
        if (!is_due(now.nanoseconds)) {
            return Verdict::open;
        }
        runs_.store(false, std::memory_order_relaxed);
        if (!has_baseline_ && !is_heavy(begun_, now)) {
            return Verdict::unknown;
        }
        if (!has_baseline_ || rate_before_ < min_light_rate ||
            rate(begun_, now) >= rate_before_ * min_gain) {
            losses_ = 0;
            eager_until_ = now.nanoseconds + eager_time;
            return Verdict::paid;
        }
        rests_until_ = now.nanoseconds + (min_backoff << losses_);
        losses_ = std::min(losses_ + 1, max_doublings);
        return Verdict::lost;
    }

    bool rests(std::int64_t nanoseconds) const noexcept { return nanoseconds < rests_until_; }
    bool is_eager(std::int64_t nanoseconds) const noexcept
    {
        return runs() || nanoseconds < eager_until_;
    }
    // Returns whether this many queued actors are enough work to move to another core.
    bool is_worth(std::uint32_t queued) const noexcept
    {
        return queued * turn_time_ >= min_eager_work;
    }

    // Times are in nanoseconds, like those of a Sample. The shortest backoff lasts ten trials, so
    // steals that do not pay off slow the system for less than a tenth of the time.
    static constexpr std::int64_t duration = 2'000'000;     // of one trial
    static constexpr std::int64_t warm_up = 20'000'000;     // see `is_too_early`
    static constexpr std::int64_t min_turns = 10;           // fewer turns give no baseline
    static constexpr std::int64_t eager_time = 50'000'000;  // follows a trial that has paid off
    static constexpr std::int64_t min_backoff = 20'000'000; // follows the first lost trial
    static constexpr int max_doublings = 5;                 // limits the backoff to 640 ms
    static constexpr double min_gain = 1.2;       // the factor by which the throughput must grow
    static constexpr double min_light_rate = 500; // turns and messages per millisecond
    static constexpr std::int64_t min_eager_work = 20'000; // in the other worker's queue

private:
    // Returns the turns and messages per millisecond between two samples.
    static double rate(Sample from, Sample to) noexcept
    {
        std::int64_t const done = to.turns - from.turns + to.messages - from.messages;
        std::int64_t const time = to.nanoseconds - from.nanoseconds;
        return static_cast<double>(done) * 1e6 /
               static_cast<double>(std::max<std::int64_t>(time, 1));
    }

    std::atomic<bool> runs_{false};
    bool has_baseline_ = false;
    int losses_ = 0;
    double rate_before_ = 0;
    std::int64_t turn_time_ = 0; // the average length of a turn before the trial
    Sample begun_;
    std::int64_t rests_until_ = 0;
    std::int64_t eager_until_ = 0;
};

// TimeSlice extends the turn of a loop that has yielded before. The iteration budget suits loops
// that do some work, so a very tight loop would yield before its data is in the cache. A turn that
// uses up its budget very quickly therefore gets one extension. Only the worker's thread may use
// it.
class TimeSlice {
public:
    static constexpr std::int64_t max_extensible_time = 8'000; // nanoseconds
    static constexpr std::uint16_t extra_iterations = 30'000;

    // Starts to time a turn. `pick` is the worker's turn counter, which starts at 1.
    void begin(std::uint64_t pick, std::int64_t nanoseconds) noexcept
    {
        pick_ = pick;
        begun_ = nanoseconds;
    }

    // Called when the budget is used up. Returns whether the turn gets `extra_iterations`.
    bool extend(std::uint64_t pick, std::int64_t nanoseconds) noexcept
    {
        return std::exchange(pick_, 0) == pick && nanoseconds - begun_ < max_extensible_time;
    }

private:
    std::uint64_t pick_ = 0;
    std::int64_t begun_ = 0;
};

class Scheduler;

// A Worker is one thread's run queue. The `lifo` slot holds the most recently woken actor, so that
// a message is usually handled on the core that has it in its cache. Other workers can steal from
// the ring, and what does not fit into it goes to the shared queue. While the owner is in a long
// turn, another thread can also take over its private state. For that, the owner sets `inside` and
// reads `taken`, the other thread does the reverse, and an asymmetric barrier orders the two.
struct alignas(128) Worker {
    static constexpr std::uint32_t ring_size = 2048;
    // The ring is served after this many consecutive turns from `lifo`.
    static constexpr std::uint32_t lifo_limit = 64;
    static constexpr std::size_t deferred_capacity = 8192;

    Worker(Scheduler& owner, std::uint32_t number) : scheduler(&owner), id(number) {}

    Scheduler* const scheduler;
    std::uint32_t const id;
    std::uint32_t lifo_runs = 0;
    Runnable* lifo = nullptr;
    Runnable* free = nullptr; // the worker's free list of cells
    std::uint32_t free_count = 0;
    bool called_watcher = false; // this busy period needs no further `call_watcher`
    bool expects_input = false;  // a reply or the next request may arrive within microseconds
    // Actors that wait for a reply with a distant deadline and have no timer yet. Most get their
    // reply before this list is flushed. The others are woken and then arm their timers.
    std::atomic<std::uint32_t> deferred_count{0};
    std::int64_t deferred_since = 0; // coarse milliseconds
    std::array<Runnable*, deferred_capacity> deferred{};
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
    Lock taking;                       // held by a thread that takes over the private state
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
    // Moves the ring to the shared queue. Other threads call this too; see `take_over`.
    void share_ring() noexcept;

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
    bool undo_unprofitable_steal() noexcept;
    Runnable* pop_ring() noexcept;
    void push_elsewhere(Runnable& runnable) noexcept;
    void wake_deferred(std::uint32_t count) noexcept;
};

// WorkerList holds the workers of a runtime. One thread may append spare workers while other
// threads read the list. Workers are never removed, but a spare thread may reuse one.
class WorkerList {
public:
    // With its default settings, Linux lets a process map the stacks of fewer threads than this.
    static constexpr std::size_t max_spares = 32'768;

    WorkerList() = default;
    WorkerList(WorkerList const&) = delete;
    WorkerList& operator=(WorkerList const&) = delete;
    ~WorkerList()
    {
        for (Worker* const worker : *this) {
            delete worker;
        }
    }

    // Allocates space for `count` workers and all spares.
    void reserve(std::size_t count)
    {
        places_ = std::make_unique_for_overwrite<Worker*[]>(count + max_spares);
        limit_ = count + max_spares;
    }
    bool has_capacity() const noexcept { return size() < limit_; }
    Worker& add(Scheduler& scheduler)
    {
        std::size_t const number = size();
        places_[number] = new Worker(scheduler, static_cast<std::uint32_t>(number));
        count_.store(number + 1, std::memory_order_release);
        return *places_[number];
    }

    std::size_t size() const noexcept { return count_.load(std::memory_order_acquire); }
    Worker& operator[](std::size_t number) const noexcept { return *places_[number]; }
    Worker* const* begin() const noexcept { return places_.get(); }
    Worker* const* end() const noexcept { return places_.get() + size(); }

private:
    std::unique_ptr<Worker*[]> places_;
    std::size_t limit_ = 0;
    std::atomic<std::size_t> count_{0};
};

} // namespace janus::detail
