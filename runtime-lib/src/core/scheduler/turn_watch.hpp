#pragma once
// TurnWatch samples the running turns from its own thread, so that workers need not read a clock. A
// turn that has lasted 200 µs ends at its next message or loop iteration. After a millisecond the
// worker's queue is handed to the other workers, after a second the turn is logged, and eventually
// a spare worker replaces the stuck one.

#include <cstdint>
#include <vector>

#include "scheduler/worker.hpp"

namespace janus::detail {

/// The time after which a handler that is still running is logged.
inline constexpr Duration stuck_report_delay = seconds(1);

/// A turn that has lasted for too long.
struct StuckTurn {
    Worker const& worker;
    Runnable const& runnable;
    std::uint64_t pick; ///< The value that `Worker::picks` has during the turn.
    Duration age;
    bool is_worker_replaced;
};

class TurnWatch {
public:
    struct Limits {
        std::int64_t stuck_after_milliseconds = 30'000;
        std::int64_t shutdown_milliseconds = 5'000;
    };

    TurnWatch(Scheduler& scheduler, Limits limits) : scheduler_(scheduler), limits_(limits) {}

    // Checks all workers. Returns the microseconds until the next check, or 0 to sleep until a
    // worker becomes active.
    std::int64_t look();

private:
    struct Seen {
        Runnable* runnable = nullptr;
        std::uint64_t pick = 0;
        std::int64_t since = 0; // nanoseconds
        bool taken = false;
        bool reported = false;
    };

    // Returns whether the worker's turn has lasted too long.
    bool look_at(Worker& worker, Seen& seen, std::int64_t now);
    void look_after_stuck(Worker& worker, Seen& seen, std::int64_t milliseconds);

    Scheduler& scheduler_;
    Limits limits_;
    std::vector<Seen> seen_;
    std::int64_t pause_ = 200;
    int calm_looks_ = 0;
};

} // namespace janus::detail
