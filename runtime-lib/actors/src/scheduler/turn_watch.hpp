#pragma once
// TurnWatch samples the running turns from its own thread, so that workers need not read a clock. A
// turn that has lasted 200 µs ends at its next message or loop iteration. After a millisecond the
// worker's queue is handed to the other workers, after half a second a spare worker replaces the
// stuck one, and after a second the turn is logged. See docs/internals/scheduler.md.

#include <cstdint>
#include <vector>

#include "scheduler/rests.hpp"
#include "scheduler/worker.hpp"

namespace janus::detail {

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

class TurnWatch {
public:
    struct Limits {
        std::int64_t stuck_after_milliseconds = 500;
        std::int64_t shutdown_milliseconds = 5'000;
    };

    // After this time a turn's queue goes to other workers. A burst of work that is shorter needs
    // no check.
    static constexpr Duration max_queue_wait = milliseconds(1);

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
