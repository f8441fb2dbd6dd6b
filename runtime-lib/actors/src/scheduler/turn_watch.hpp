#pragma once
// Watches the running turns from a thread of its own, and limits what a long turn can hold up.

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <vector>

#include <janus/values/time_values.hpp>

#include "scheduler/worker.hpp"

namespace janus::detail {

// Rests estimates whether a node is quiet, which means that it works in short bursts with rests
// between them. A burst of a quiet node will probably end before any other thread could help with
// it, and waking one would cost as much as the burst itself. Any thread may use it. The result is
// only a guess, so the threads need not agree on it.
class Rests {
public:
    /// With shorter rests, it is cheaper to let TurnWatch look once in a millisecond than to set
    /// and stop its timer for each burst.
    static constexpr Duration min_rest = microseconds(300);
    /// Other workers begin to steal from a burst of this length.
    static constexpr Duration max_burst = milliseconds(1);
    /// One request often causes several bursts in quick succession, so longer rests make up for
    /// the shorter ones that follow them, by at most this much.
    static constexpr Duration max_credit = min_rest * 10;
    /// A burst of this length delays other work noticeably, and suggests that more will follow.
    static constexpr Duration long_burst = milliseconds(3);
    /// A long burst is remembered for this multiple of its length, so that unexpected long bursts
    /// delay other work for at most 2 % of the time. No burst delays it for more than 20 ms.
    static constexpr std::int64_t long_burst_memory = 50;
    static constexpr Duration max_memory = seconds(1);

    /// Call it when the first worker becomes busy. Returns whether the node is quiet.
    bool end_rest(Duration now) noexcept
    {
        Duration const idle_since = idle_since_.load(std::memory_order_relaxed);
        Duration const burst = idle_since - busy_since_.load(std::memory_order_relaxed);
        Duration const credit =
            credit_.load(std::memory_order_relaxed) + now - idle_since - std::max(min_rest, burst);
        bool const is_quiet = burst < max_burst && credit >= Duration();
        credit_.store(std::clamp(credit, Duration(), max_credit), std::memory_order_relaxed);
        if (burst >= long_burst) {
            Duration const memory = std::min(burst * long_burst_memory, max_memory);
            remembered_until_.store(std::max(remembered_until_.load(), idle_since + memory));
        }
        busy_since_.store(now, std::memory_order_relaxed);
        is_quiet_.store(is_quiet, std::memory_order_relaxed);
        return is_quiet;
    }
    /// Call it when the last worker becomes idle. Returns whether the node was quiet until now.
    bool begin_rest(Duration now) noexcept
    {
        idle_since_.store(now, std::memory_order_relaxed);
        return is_quiet_.load(std::memory_order_relaxed);
    }
    /// Returns whether a node that is idle now will probably have work again at once.
    bool is_hurried(Duration now) const noexcept
    {
        return !is_quiet_.load(std::memory_order_relaxed) &&
               now - idle_since_.load(std::memory_order_relaxed) < min_rest;
    }
    /// Returns whether a long burst is still remembered.
    bool has_had_long_burst(Duration now) const noexcept
    {
        return now < remembered_until_.load(std::memory_order_relaxed);
    }
    /// Returns the time since the last rest has ended.
    Duration burst_age(Duration now) const noexcept
    {
        return now - busy_since_.load(std::memory_order_relaxed);
    }

private:
    std::atomic<Duration> credit_{Duration()};
    std::atomic<Duration> remembered_until_{Duration()};
    std::atomic<Duration> idle_since_{Duration()};
    std::atomic<Duration> busy_since_{Duration()};
    std::atomic<bool> is_quiet_{false};
};

// A queue of long computations looks like a queue of endless turns, so TurnWatch would run all of
// them at once. BurstMemory stops that when they have taken a quarter of the available memory.
class BurstMemory {
public:
    /// Returns whether more turns may start. `measure` returns the available bytes.
    template <class Measure> bool allows_more(Duration now, Measure measure)
    {
        if (now < next_measurement_at_) {
            return allows_more_;
        }
        next_measurement_at_ = now + measurement_interval;
        std::int64_t const available = std::max<std::int64_t>(measure(), 0);
        peak_bytes_ = now - allowed_at_ >= max_wait ? available : std::max(peak_bytes_, available);
        allows_more_ = available >= peak_bytes_ / 4 * 3;
        if (allows_more_) {
            allowed_at_ = now;
        }
        return allows_more_;
    }

private:
    static constexpr Duration measurement_interval = milliseconds(10);
    // Memory that has not come back by then is written off, because its turns may be endless.
    static constexpr Duration max_wait = seconds(30);

    std::int64_t peak_bytes_ = 0; // the most that has been available during the burst
    Duration allowed_at_ = {};
    Duration next_measurement_at_ = {};
    bool allows_more_ = true;
};

/// The time after which a handler that is still running is logged.
inline constexpr Duration stuck_report_delay = seconds(1);

/// A turn that has lasted for too long.
struct StuckTurn {
    Worker const& worker;
    platform::SampledThread thread;
    Runnable const& runnable;
    std::uint64_t pick; ///< The value that `Worker::picks` has during the turn.
    Duration age;
    bool is_repeated; ///< The turn has been reported before.
};

// TurnWatch samples the running turns from its own thread, so that workers need not read a clock. A
// turn that has lasted 200 µs ends at its next message or loop iteration. After a millisecond the
// worker's queue is handed to the other workers, after half a second a spare worker replaces the
// stuck one, and after a second the turn is logged. See docs/internals/scheduler.md.
class TurnWatch {
public:
    struct Limits {
        std::int64_t stuck_after_milliseconds = 500;
        std::int64_t shutdown_milliseconds = 5'000;
    };

    // After this time a turn's queue goes to other workers. A burst of work that is shorter needs
    // no check.
    static constexpr Duration max_queue_wait = milliseconds(1);
    // The first long burst of a quiet node is noticed only after this time, so that the short
    // bursts need no system call for a timer.
    static constexpr Duration max_quiet_wait = milliseconds(20);

    TurnWatch(Scheduler& scheduler, Limits limits) : scheduler_(scheduler), limits_(limits) {}

    // Checks all workers. Returns the microseconds until the next check, or 0 to sleep until a
    // worker becomes active.
    std::int64_t look();
    // Any thread may call it.
    Rests& rests() noexcept { return rests_; }

private:
    struct Seen {
        Runnable* runnable = nullptr;
        std::uint64_t pick = 0;
        std::int64_t since = 0; // nanoseconds
        bool taken = false;
        int reports = 0;
        Duration cpu_time_when_replaced = {};
        bool is_spinning = false; // the turn has kept using the CPU since it was replaced
    };

    void call_watcher_if_late(Worker const& worker, Duration now);
    // Returns whether the worker's turn has lasted too long.
    bool look_at(Worker& worker, Seen& seen, std::int64_t now);
    void look_after_stuck(Worker& worker, Seen& seen, std::int64_t milliseconds);
    void replace_if_stuck(Worker& worker, Seen& seen, Duration now);
    Duration replacement_delay(Runnable const& runnable) const;
    void hold_suspects(Runnable const& stuck);
    void release_suspects();
    void start_spares(Duration now);
    void demote_if_spinning(Worker const& worker, Seen& seen);

    Scheduler& scheduler_;
    Limits limits_;
    std::vector<Seen> seen_;
    // The workers that have been replaced in quick succession and are still in their turns.
    std::vector<Worker const*> burst_;
    Duration last_replaced_at_;
    // Ready runnables that are held back because they are like those of the burst, the newest last.
    // They count as one activity of the scheduler.
    std::vector<Runnable*> suspects_;
    std::size_t next_release_count_ = 1;
    std::size_t missing_spares_ = 0;
    Duration next_start_at_; // lies ahead after a spare has failed to start
    std::size_t spinning_count_ = 0;
    std::int64_t pause_ = 200;
    Rests rests_;
};

} // namespace janus::detail
