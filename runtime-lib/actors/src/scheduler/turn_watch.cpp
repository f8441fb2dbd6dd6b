#include "scheduler/turn_watch.hpp"

#include <algorithm>

#include "platform/platform.hpp"
#include "scheduler/scheduler.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t max_turn = 200'000; // nanoseconds
constexpr std::int64_t min_pause = 200;    // microseconds
constexpr std::int64_t max_pause = 1'000;
constexpr std::int64_t reported_after = stuck_report_delay.millis();
// A turn of this age is probably endless, so it is logged again and gets a tenth of a CPU's share.
constexpr Duration endless_after = seconds(30);
constexpr int endless_niceness = 10;
// Linux halves a thread's share of the CPU with every three steps of its nice value.
constexpr int niceness_per_halving = 3;
// A turn that is blocked, or has merely been preempted, uses less CPU time than this.
constexpr Duration min_spinning_time = milliseconds(1);
// A burst of stuck turns says little about other code. The replacement delay of such code is
// therefore quartered at most twice; see `replacement_delay`.

constexpr std::size_t max_sets_for_other_code = 2;
// After this time even the only worker of a node hands its queue over, so that its spare finds the
// shared queue in order of age.

constexpr Duration max_lone_queue_wait = milliseconds(100);
constexpr Duration start_retry_interval = milliseconds(500);

std::int64_t available_bytes()
{
    return platform::system_memory().available_bytes;
}

// Returns whether further long turns should wait for those that are running to free their memory.
bool must_wait_for_memory(Scheduler& scheduler)
{
    thread_local constinit BurstMemory memory; // each TurnWatch has its own thread
    if (scheduler.is_stopping() ||
        memory.allows_more(nanoseconds(scheduler.elapsed_nanoseconds()), &available_bytes)) {
        return false;
    }
    auto const long_turns = std::ranges::count_if(scheduler.workers(), [](Worker const* worker) {
        return worker->is_replaced() && !worker->ended.load(std::memory_order_relaxed);
    });
    return static_cast<std::size_t>(long_turns) > scheduler.worker_count();
}

// Returns an instant at which a turn that is seen for the first time was already running. The first
// check of a burst is delayed, and that delay must not add to the time until its first turn is
// late.
std::int64_t known_start_of(Worker const& worker, std::uint64_t pick, std::int64_t now)
{
    return pick == worker.picks_when_idle.load(std::memory_order_relaxed)
               ? std::clamp(worker.busy_since_ns.load(std::memory_order_relaxed),
                            now - TurnWatch::max_queue_wait.nanoseconds(), now)
               : now;
}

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
        if (runs) {
            call_watcher_if_late(*worker, nanoseconds(now));
        }
        late = look_at(*worker, seen_[worker->id], now) || late;
    }
    if (nanoseconds(now) - last_replaced_at_ > milliseconds(limits_.stuck_after_milliseconds)) {
        burst_.clear();
    }
    release_suspects();
    start_spares(nanoseconds(now));
    // A new worker is active before its first turn, and does not wake this thread for that turn.
    if (!busy && !scheduler_.has_work() && missing_spares_ == 0 && suspects_.empty() &&
        !rests_.is_hurried(nanoseconds(now))) {
        pause_ = max_pause;
        return 0;
    }
    pause_ = late ? min_pause : std::min(pause_ * 2, max_pause);
    return pause_;
}

// An idle worker must take over the sockets, because this worker may not return to them. It must
// also watch the queue of a worker that has expected only a short burst.
void TurnWatch::call_watcher_if_late(Worker const& worker, Duration now)
{
    if (!worker.is_replaced() && (scheduler_.has_poller() || worker.queued() > 0) &&
        now - nanoseconds(worker.busy_since_ns.load(std::memory_order_relaxed)) >= max_queue_wait) {
        scheduler_.call_watcher();
    }
}

bool TurnWatch::look_at(Worker& worker, Seen& seen, std::int64_t now)
{
    Runnable* const runnable = worker.running.load(std::memory_order_acquire);
    std::uint64_t const pick = worker.picks.load(std::memory_order_relaxed);
    // Start over if the turn that was seen last has ended.
    if (runnable == nullptr || runnable != seen.runnable || pick != seen.pick) {
        if (seen.runnable != nullptr) {
            std::erase(burst_, &worker);
            spinning_count_ -= seen.is_spinning ? 1 : 0;
        }
        seen = Seen{runnable, pick, known_start_of(worker, pick, now)};
        if (runnable != nullptr) {
            worker.others_first.store(true, std::memory_order_relaxed);
        }
        if (worker.overdue.load(std::memory_order_relaxed)) {
            worker.overdue.store(false, std::memory_order_relaxed);
        }
    }
    std::int64_t const age = now - seen.since;
    if (runnable == nullptr || age < max_turn) {
        return false;
    }
    // If the turn has ended meanwhile, this merely shortens the runnable's next turn.
    runnable->messages_left.store(0, std::memory_order_relaxed);
    runnable->iterations_left.store(0, std::memory_order_relaxed);
    worker.others_first.store(true, std::memory_order_relaxed);
    look_after_stuck(worker, seen, age / 1'000'000);
    if (worker.is_replaced()) {
        demote_if_spinning(worker, seen);
        return false;
    }
    if (nanoseconds(age) >= max_queue_wait) {
        if (!seen.taken && (scheduler_.worker_count() > 1 || !burst_.empty() ||
                            nanoseconds(age) >= max_lone_queue_wait)) {
            seen.taken = worker.take_over();
        }
        replace_if_stuck(worker, seen, nanoseconds(now));
    }
    return true;
}

void TurnWatch::look_after_stuck(Worker& worker, Seen& seen, std::int64_t milliseconds)
{
    Duration const age = janus::milliseconds(milliseconds);
    int const reports = age >= endless_after ? 2 : age >= stuck_report_delay ? 1 : 0;
    if (seen.reports < reports) {
        bool const is_repeated = ++seen.reports > 1;
        scheduler_.report_stuck_turn(
            {worker, worker.sampled_thread, *seen.runnable, seen.pick, age, is_repeated});
        if (is_repeated && seen.is_spinning) {
            platform::lower_priority(worker.sampled_thread, endless_niceness);
        }
    }
    if (milliseconds >= std::max(limits_.shutdown_milliseconds, reported_after) &&
        !worker.overdue.load(std::memory_order_relaxed)) {
        worker.overdue.store(true, std::memory_order_relaxed);
        scheduler_.nudge();
    }
}

void TurnWatch::replace_if_stuck(Worker& worker, Seen& seen, Duration now)
{
    if (now - nanoseconds(seen.since) >= replacement_delay(*seen.runnable) &&
        now >= next_start_at_ && worker.retire()) {
        seen.cpu_time_when_replaced = platform::cpu_time_of(worker.sampled_thread);
        burst_.push_back(&worker);
        last_replaced_at_ = now;
        ++missing_spares_;
        if (must_wait_for_memory(scheduler_) || burst_.size() > scheduler_.worker_count()) {
            hold_suspects(*seen.runnable);
        }
    }
}

// Any number of endless turns may be queued ahead of other work. The delay shrinks with each set of
// workers that gets stuck, so that the sum of the delays stays close to the first delay.
Duration TurnWatch::replacement_delay(Runnable const& runnable) const
{
    std::int64_t delay_ms = limits_.stuck_after_milliseconds;
    if (scheduler_.is_stopping()) {
        delay_ms = std::min(delay_ms, std::max(limits_.shutdown_milliseconds, reported_after));
    }
    bool const does_work_wait = scheduler_.has_shared() || !suspects_.empty();
    std::size_t sets = does_work_wait ? burst_.size() / scheduler_.worker_count() : 0;
    if (std::ranges::none_of(burst_, [&](Worker const* stuck) {
            return scheduler_.is_alike(*seen_[stuck->id].runnable, runnable);
        })) {
        sets = std::min(sets, max_sets_for_other_code);
    }
    for (; sets > 0 && delay_ms > 0; --sets) {
        delay_ms /= 4;
    }
    return milliseconds(delay_ms);
}

// Each endless turn takes a time slice of the kernel before it is noticed, so other work must be
// able to overtake a long queue of them.
void TurnWatch::hold_suspects(Runnable const& stuck)
{
    if (suspects_.empty()) {
        scheduler_.begin_activity();
    }
    scheduler_.take_alike(stuck, suspects_);
    // Suspects of different types take turns, so that one type does not bury the others.
    std::ranges::stable_partition(
        suspects_, [&](Runnable const* suspect) { return scheduler_.is_alike(*suspect, stuck); });
    next_release_count_ = 1;
    if (suspects_.empty()) {
        scheduler_.end_activity();
    }
}

// The newest suspects go first, because they are the least likely to belong to the burst. Their
// number doubles until another worker gets stuck, and all of them go when the burst is over.
void TurnWatch::release_suspects()
{
    if (suspects_.empty() || (!burst_.empty() && scheduler_.has_shared()) ||
        must_wait_for_memory(scheduler_)) {
        return;
    }
    std::size_t const count =
        burst_.empty() ? suspects_.size() : std::min(next_release_count_, suspects_.size());
    for (std::size_t i = 0; i < count; ++i) {
        scheduler_.push_shared(*suspects_.back());
        suspects_.pop_back();
    }
    next_release_count_ = 2 * count;
    if (suspects_.empty()) {
        scheduler_.end_activity();
    }
}

void TurnWatch::start_spares(Duration now)
{
    while (missing_spares_ > 0 && now >= next_start_at_) {
        if (scheduler_.start_spare()) {
            --missing_spares_;
        } else {
            next_start_at_ = now + start_retry_interval;
        }
    }
}

// One spinning thread for each CPU keeps its priority, because its turn may be an honest
// computation. Each further set gets half the share of the previous set, which bounds their sum.
void TurnWatch::demote_if_spinning(Worker const& worker, Seen& seen)
{
    if (seen.is_spinning || scheduler_.is_main(*seen.runnable) ||
        platform::cpu_time_of(worker.sampled_thread) - seen.cpu_time_when_replaced <
            min_spinning_time) {
        return;
    }
    seen.is_spinning = true;
    auto const set = static_cast<int>(spinning_count_++ / platform::processor_count());
    platform::lower_priority(worker.sampled_thread, set * niceness_per_halving);
}

} // namespace janus::detail
