// What a worker does when its queue is empty. Moving work to another core costs more than a
// thousand messages, so a message between actors wakes no worker. Instead, one idle worker at a
// time watches the busy workers between short naps. It steals half of a run queue that has been
// non-empty for a millisecond, as long as stealing pays off; see StealTrial.
//
// One of the idle workers sleeps in the poller, and itself runs the actors that input wakes.

#include <algorithm>
#include <utility>

#include "scheduler/scheduler.hpp"
#include "scheduler/stack_guard.hpp"
#include "scheduler/this_thread.hpp"
#include "seams/poller.hpp"
#include "seams/threads.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t min_nap = 50; // microseconds
constexpr std::int64_t max_nap = 1'000;
constexpr std::int64_t sustained = 1'000'000; // nanoseconds of waiting work before it is stolen
constexpr std::int64_t eager_look = 20'000;   // nanoseconds of spinning in `steal_eagerly`
// Turns that take this long on average cost much more than waking another worker.
constexpr Duration long_turn = microseconds(50);
// Polling at this interval costs a busy worker less than 1 % of its time.
constexpr Duration poll_interval = microseconds(200);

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
    worker.sampled_thread = platform::this_sampled_thread();
    this_thread().worker = &worker;
    run_turns(worker);
    this_thread().worker = nullptr;
    end_worker(worker);
}

void Scheduler::end_worker(Worker& worker) noexcept
{
    worker.running.store(nullptr, std::memory_order_relaxed);
    if (worker.is_replaced()) {
        worker.share_ring();
        thread_count_.fetch_sub(1, std::memory_order_relaxed);
        end_activity();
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
    bool const had_long_turns =
        has_poller() &&
        nanoseconds(elapsed_nanoseconds() - worker.busy_since_ns.load(std::memory_order_relaxed)) >
            long_turn *
                static_cast<std::int64_t>(worker.picks.load(std::memory_order_relaxed) -
                                          worker.picks_when_idle.load(std::memory_order_relaxed));
    if (active_.fetch_sub(1, std::memory_order_seq_cst) == 1) {
        bool const was_quiet = turn_watch_->rests().begin_rest(nanoseconds(elapsed_nanoseconds()));
        went_idle();
        if (!was_quiet) {
            spin(worker);
        } else if (worker.is_empty()) {
            turn_watch_thread_->cancel_wake([this] { return !has_work(); });
        }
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
    bool const was_idle = active_.fetch_add(1, std::memory_order_seq_cst) == 0;
    Duration const now = nanoseconds(elapsed_nanoseconds());
    bool const is_quiet = was_idle && turn_watch_->rests().end_rest(now);
    worker.called_watcher = is_quiet;
    worker.busy_since_ns.store(now.nanoseconds(), std::memory_order_relaxed);
    worker.picks_when_idle.store(worker.picks.load(std::memory_order_relaxed),
                                 std::memory_order_relaxed);
    // No thread may be waiting for the sockets now. That delays input only briefly while turns are
    // short, so another worker is woken at once only if they are long. A quiet node wakes none, not
    // even to watch this worker's queue. In both cases TurnWatch wakes one if the burst lasts.
    if (had_long_turns && !is_quiet) {
        call_watcher();
    }
    if (found != nullptr) {
        worker.running.store(found, std::memory_order_seq_cst);
        if (is_quiet && !turn_watch_->rests().has_had_long_burst(now)) {
            turn_watch_thread_->wake_lazily(now, TurnWatch::max_quiet_wait);
        } else {
            turn_watch_thread_->wake();
        }
    }
    return found;
}

// The last active worker spins briefly if pending work on another thread may be about to finish, or
// if another node may be about to respond.
void Scheduler::spin(Worker& worker) noexcept
{
    bool const expects_work = std::exchange(worker.expects_input, false) || pending() != 0;
    if (!expects_work || !worker.is_empty() || is_polled_.exchange(true)) {
        return;
    }
    polling_.until([&] { return has_shared() || !worker.is_empty() || poll_input(); });
    is_polled_ = false;
    // No worker was woken for the shared queue meanwhile, and this one takes only one runnable.
    if (shared_count_.load(std::memory_order_seq_cst) > 1) {
        work_.wake_one();
    }
}

std::shared_ptr<Poller> Scheduler::poller()
{
    LockGuard const guard(poller_lock_);
    if (poller_ == nullptr && executor_ == nullptr) {
        poller_ = Poller::open();
        open_poller_.store(poller_.get());
        work_.wake_one(); // an idle worker must continue its sleep in the poller
    }
    return poller_;
}

// Returns whether a socket had input.
bool Scheduler::poll_input() noexcept
{
    Poller::Claim const claim(open_poller_.load());
    if (!claim) {
        return false;
    }
    polled_at_ns_.store(elapsed_nanoseconds(), std::memory_order_relaxed);
    return claim.poll() != 0;
}

void Scheduler::poll_if_due() noexcept
{
    if (turn_watch_thread_->is_asleep() &&
        turn_watch_->rests().burst_age(nanoseconds(elapsed_nanoseconds())) >= Rests::max_burst) {
        turn_watch_thread_->wake();
    }
    Poller const* const poller = open_poller_.load();
    if (poller != nullptr && !poller->is_claimed() &&
        nanoseconds(elapsed_nanoseconds() - polled_at_ns_.load(std::memory_order_relaxed)) >=
            poll_interval) {
        poll_input();
    }
}

void Scheduler::sleep(std::uint32_t epoch, std::optional<Duration> timeout)
{
    if (Poller::Claim const claim(open_poller_.load()); claim) {
        claim.wait(work_, epoch, timeout);
        polled_at_ns_.store(elapsed_nanoseconds(), std::memory_order_relaxed);
    } else if (timeout) {
        work_.sleep_for(epoch, timeout->nanoseconds() / 1'000);
    } else {
        work_.sleep(epoch);
    }
}

// Sleeps once, and returns the work that the idle worker has found, or null.
Runnable* Scheduler::watch(Worker& worker, Watch& state)
{
    std::uint32_t const epoch = work_.epoch();
    bool const others_run = active_.load(std::memory_order_seq_cst) > 0;
    // One idle worker becomes the watcher for as long as other workers are busy.
    if (others_run && !state.watching) {
        state.watching = !watched_.exchange(true, std::memory_order_seq_cst);
        state.calm = work_done();
    } else if (!others_run && state.watching) {
        state.watching = false;
        watched_.store(false, std::memory_order_seq_cst);
    }
    std::int64_t const looked = elapsed_nanoseconds();
    // A worker whose last steal did not pay off leaves new work to the busy workers for a while.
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
            sleep(epoch, microseconds(spares_processor() ? max_nap : state.nap));
        } else {
            sleep(epoch, std::nullopt);
            state.nap = min_nap;
        }
    }
    sleepers_.fetch_sub(1, std::memory_order_seq_cst);
    if (found == nullptr) {
        found = rests ? pop_left_over(state) : pop_shared();
    }
    if (found == nullptr) {
        found = worker.pick_own(); // input from a socket may have woken cells on this worker
    }
    if (found != nullptr || !state.watching) {
        return found;
    }
    // The watcher naps longer while all queues are empty, and steals once work has kept waiting.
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
    bool const disturbs =
        !StealTrial::is_heavy(before, now) &&
        std::any_of(workers_.begin(), workers_.end(), [&](Worker const* other) {
            return other != &worker && !other->is_replaced() && other->trial.runs();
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
