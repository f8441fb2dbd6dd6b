#include "scheduler/turn_watch.hpp"

#include <algorithm>

#include "scheduler/scheduler.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t max_turn = 200'000; // nanoseconds
// Nanoseconds until the queue goes to other workers
constexpr std::int64_t max_queue_wait = 1'000'000;
constexpr std::int64_t min_pause = 200; // microseconds
constexpr std::int64_t max_pause = 1'000;
constexpr std::int64_t reported_after = stuck_report_delay.millis();
constexpr int calm_looks_before_sleep = 20;

} // namespace

std::int64_t TurnWatch::look()
{
    std::int64_t const now = scheduler_.elapsed_nanoseconds();
    seen_.resize(scheduler_.workers().size());
    bool busy = false;
    bool late = false;
    for (Worker* const worker : scheduler_.workers()) {
        bool const runs = worker->running.load(std::memory_order_seq_cst) != nullptr;
        busy = busy || runs;
        // An idle worker must take over the sockets, because this worker may not return to them.
        if (runs && scheduler_.has_poller() &&
            now - worker->busy_since_ns.load(std::memory_order_relaxed) >= max_queue_wait) {
            scheduler_.call_watcher();
        }
        late = look_at(*worker, seen_[worker->id], now) || late;
    }
    calm_looks_ = busy ? 0 : std::min(calm_looks_ + 1, calm_looks_before_sleep);
    if (calm_looks_ == calm_looks_before_sleep) {
        return 0;
    }
    pause_ = late ? min_pause : std::min(pause_ * 2, max_pause);
    return pause_;
}

bool TurnWatch::look_at(Worker& worker, Seen& seen, std::int64_t now)
{
    Runnable* const runnable = worker.running.load(std::memory_order_acquire);
    std::uint64_t const pick = worker.picks.load(std::memory_order_relaxed);
    if (runnable == nullptr || runnable != seen.runnable || pick != seen.pick) {
        seen = Seen{runnable, pick, now};
        if (runnable != nullptr) {
            worker.others_first.store(true, std::memory_order_relaxed);
        }
        if (worker.health.load(std::memory_order_relaxed) == Worker::Health::stuck) {
            worker.health.store(Worker::Health::none, std::memory_order_relaxed);
        }
        return false;
    }
    std::int64_t const age = now - seen.since;
    if (age < max_turn) {
        return false;
    }
    // If the turn has ended meanwhile, this merely shortens the runnable's next turn.
    runnable->messages_left.store(0, std::memory_order_relaxed);
    runnable->iterations_left.store(0, std::memory_order_relaxed);
    worker.others_first.store(true, std::memory_order_relaxed);
    if (age >= max_queue_wait && !seen.taken && scheduler_.workers().size() > 1) {
        seen.taken = worker.take_over();
    }
    look_after_stuck(worker, seen, age / 1'000'000);
    return true;
}

void TurnWatch::look_after_stuck(Worker& worker, Seen& seen, std::int64_t milliseconds)
{
    using Health = Worker::Health;
    StuckTurn turn{worker, *seen.runnable, seen.pick, janus::milliseconds(milliseconds), false};
    if (milliseconds >= reported_after && !seen.reported) {
        seen.reported = true;
        scheduler_.report_stuck_turn(turn);
    }
    Health const health = worker.health.load(std::memory_order_relaxed);
    std::int64_t const shutdown = std::max(limits_.shutdown_milliseconds, reported_after);
    if (milliseconds >= shutdown && health == Health::none) {
        worker.health.store(Health::stuck, std::memory_order_relaxed);
        scheduler_.nudge();
    }
    std::int64_t const limit = scheduler_.is_stopping()
                                   ? std::min(shutdown, limits_.stuck_after_milliseconds)
                                   : limits_.stuck_after_milliseconds;
    if (milliseconds >= limit && health != Health::replaced && scheduler_.replace(worker)) {
        turn.is_worker_replaced = true;
        scheduler_.report_stuck_turn(turn);
    }
}

} // namespace janus::detail
