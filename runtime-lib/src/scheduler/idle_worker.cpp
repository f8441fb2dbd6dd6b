// What a worker does when its queue is empty. Moving work to another core costs more than a
// thousand messages, so a message between actors wakes no worker. Instead, one idle worker at a
// time watches the busy workers between short naps. It steals half of a run queue that has been
// non-empty for a millisecond, as long as stealing pays off; see StealTrial.

#include <algorithm>
#include <utility>

#include "scheduler/scheduler.hpp"
#include "scheduler/stack_guard.hpp"
#include "scheduler/this_thread.hpp"
#include "seams/threads.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t min_nap = 50; // microseconds
constexpr std::int64_t max_nap = 1'000;
constexpr std::int64_t sustained = 1'000'000; // nanoseconds of waiting work before it is stolen
constexpr std::int64_t eager_look = 20'000;   // nanoseconds of spinning in `steal_eagerly`

} // namespace

struct Watch {
    bool watching = false;
    std::int64_t nap = min_nap;
    StealTrial::Sample calm;       // the last sample at which no work was waiting
    std::int64_t shared_empty = 0; // when the shared queue was last seen empty
};

void Scheduler::run_worker(Worker& worker)
{
    StackGuard const guard;
    {
        LockGuard const taking(worker.taking);
        worker.thread = ::pthread_self();
    }
    this_thread().worker = &worker;
    run_turns(worker);
    this_thread().worker = nullptr;
    end_worker(worker);
}

void Scheduler::end_worker(Worker& worker) noexcept
{
    worker.running.store(nullptr, std::memory_order_relaxed);
    if (worker.is_replaced()) {
        worker.hand_over();
        if (active_.fetch_sub(1, std::memory_order_seq_cst) == 1) {
            went_idle();
        }
    }
    worker.ended.store(true, std::memory_order_release);
    nudge();
}

Runnable* Scheduler::find_work(Worker& worker)
{
    if (worker.deferred_count.load(std::memory_order_relaxed) > 0) {
        worker.flush_deferred();
        if (Runnable* const woken = worker.pick_own()) {
            return woken;
        }
    }
    worker.running.store(nullptr, std::memory_order_relaxed);
    if (active_.fetch_sub(1, std::memory_order_seq_cst) == 1) {
        went_idle();
        poll_shared(worker);
    }
    Watch state;
    state.shared_empty = elapsed_nanoseconds();
    Runnable* found = worker.pick_own(); // `went_idle` may have woken cells on this worker
    while (found == nullptr && !stopping_.load(std::memory_order_seq_cst)) {
        found = watch(worker, state);
    }
    if (state.watching) {
        watched_.store(false, std::memory_order_seq_cst);
    }
    active_.fetch_add(1, std::memory_order_seq_cst);
    if (found != nullptr) {
        worker.running.store(found, std::memory_order_seq_cst);
        turn_watch_thread_->wake();
    }
    worker.called_watcher = false;
    return found;
}

// The last active worker polls briefly, because pending work on another thread may be about to
// finish.
void Scheduler::poll_shared(Worker& worker) noexcept
{
    if (pending() == 0 || !worker.is_empty() || is_polled_.exchange(true)) {
        return;
    }
    polling_.until([this] { return has_shared(); });
    is_polled_ = false;
    if (shared_count_.load(std::memory_order_seq_cst) > 1) {
        work_.wake_one();
    }
}

Runnable* Scheduler::watch(Worker& worker, Watch& state)
{
    std::uint32_t const epoch = work_.epoch();
    bool const others_run = active_.load(std::memory_order_seq_cst) > 0;
    if (others_run && !state.watching) {
        state.watching = !watched_.exchange(true, std::memory_order_seq_cst);
        state.calm = work_done();
    } else if (!others_run && state.watching) {
        state.watching = false;
        watched_.store(false, std::memory_order_seq_cst);
    }
    std::int64_t const looked = elapsed_nanoseconds();
    bool const rests = others_run && worker.trial.rests(looked);
    if (state.watching && !rests && worker.trial.is_eager(looked)) {
        if (Runnable* const stolen = steal_eagerly(worker, looked + eager_look)) {
            return stolen;
        }
    }
    sleepers_.fetch_add(1, std::memory_order_seq_cst);
    Runnable* found = rests ? nullptr : pop_shared();
    if (found == nullptr && !stopping_.load(std::memory_order_seq_cst)) {
        if (state.watching || rests) {
            work_.sleep_for(epoch, spares_processor() ? max_nap : state.nap);
        } else {
            work_.sleep(epoch);
            state.nap = min_nap;
        }
    }
    sleepers_.fetch_sub(1, std::memory_order_seq_cst);
    if (found == nullptr) {
        found = rests ? pop_left_over(state) : pop_shared();
    }
    if (found != nullptr || !state.watching) {
        return found;
    }
    bool const waiting = std::any_of(workers_.begin(), workers_.end(),
                                     [](Worker const* other) { return other->queued() > 0; });
    StealTrial::Sample const now = work_done();
    if (!waiting) {
        state.calm = now;
        state.nap = std::min(state.nap * 2, max_nap);
        return nullptr;
    }
    state.nap = min_nap;
    if (now.nanoseconds - state.calm.nanoseconds < sustained) {
        return nullptr;
    }
    return steal_on_trial(worker, state, now);
}

// Called when work has been waiting for a whole millisecond.
Runnable* Scheduler::steal_on_trial(Worker& worker, Watch& state, StealTrial::Sample now) noexcept
{
    // The work stolen last may have run dry before it could be judged.
    worker.trial.judge(now);
    StealTrial::Sample const before = std::exchange(state.calm, now);
    // Two concurrent trials would distort each other's measurements.
    bool const disturbs = !StealTrial::is_heavy(before, now) &&
                          std::any_of(workers_.begin(), workers_.end(), [&](Worker const* other) {
                              return other != &worker && other->trial.runs();
                          });
    bool const is_early = StealTrial::is_too_early(now) && !StealTrial::is_heavy(before, now);
    if (worker.trial.rests(now.nanoseconds) || is_early || disturbs) {
        state.nap = max_nap;
        return nullptr;
    }
    Runnable* found = nullptr;
    for (std::size_t i = 1; i < workers_.size() && found == nullptr; ++i) {
        found = worker.steal_from(other_worker(worker, i));
    }
    if (found != nullptr && !worker.trial.runs()) {
        worker.trial.begin(before, now);
    }
    return found;
}

// Stealing has recently paid off, so spin briefly in search of work instead of napping.
Runnable* Scheduler::steal_eagerly(Worker& worker, std::int64_t until) noexcept
{
    do {
        for (std::size_t i = 1; i < workers_.size(); ++i) {
            Worker& other = other_worker(worker, i);
            if (worker.trial.is_worth(other.queued())) {
                if (Runnable* const stolen = worker.steal_from(other)) {
                    return stolen;
                }
            }
        }
        yield_thread();
    } while (shared_count_.load(std::memory_order_relaxed) == 0 &&
             !stopping_.load(std::memory_order_relaxed) && elapsed_nanoseconds() < until);
    return nullptr;
}

Worker& Scheduler::other_worker(Worker const& worker, std::size_t distance) const noexcept
{
    return workers_[(worker.id + distance) % workers_.size()];
}

// A worker that is backing off leaves the shared queue to the others, unless they neglect it.
Runnable* Scheduler::pop_left_over(Watch& state)
{
    std::int64_t const now = elapsed_nanoseconds();
    if (shared_count_.load(std::memory_order_seq_cst) == 0) {
        state.shared_empty = now;
    }
    return now - state.shared_empty < sustained ? nullptr : pop_shared();
}

void Scheduler::call_watcher() noexcept
{
    if (sleepers_.load(std::memory_order_seq_cst) > 0 &&
        !watched_.load(std::memory_order_seq_cst)) {
        work_.wake_one();
    }
}

} // namespace janus::detail
