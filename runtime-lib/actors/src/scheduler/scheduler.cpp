#include "scheduler/scheduler.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "platform/platform.hpp"
#include "scheduler/this_thread.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

Scheduler::Scheduler(Settings const& settings)
    : clock_(settings.seams.clock != nullptr ? settings.seams.clock : &real_clock_),
      log_(settings.seams.log), warnings_(*log_), executor_(settings.seams.executor),
      started_(clock_->boot_nanoseconds()), shutdown_(settings.shutdown_milliseconds)
{}

Scheduler::~Scheduler() = default;

// The log is not used, because a thread of the parent may have held one of its locks.
void report_inherited_system() noexcept
{
    std::fputs(
        "janus: an ActorSystem does not survive fork(), so this child process cannot use its "
        "parent's. Create the system after fork() or daemon().\n",
        stderr);
}

void Scheduler::refuse_if_inherited() const noexcept
{
    if (is_inherited()) [[unlikely]] {
        report_inherited_system();
        std::abort();
    }
}

// -- threads

void Scheduler::start_threads(Settings const& settings)
{
    unsigned const count = settings.workers == 0 ? platform::processor_count() : settings.workers;
    JANUS_ASSERT(count > 0 && workers_.size() == 0);
    worker_count_ = count;
    workers_.reserve(count);
    for (unsigned i = 0; i < count; ++i) {
        workers_.add(*this);
    }
    alarm_ = std::make_unique<AlarmThread>([this] { return elapsed_nanoseconds(); },
                                           [this] {
                                               WakeBatch const together;
                                               fire_timers();
                                           });
    turn_watch_ = std::make_unique<TurnWatch>(
        *this, TurnWatch::Limits{settings.stuck_after_milliseconds, shutdown_});
    // This comes first, or the watch could fall asleep and miss the first turn of a worker.
    active_.store(count, std::memory_order_relaxed);
    turn_watch_thread_ = std::make_unique<WatchThread>([this] { return turn_watch_->look(); },
                                                       TurnWatch::max_queue_wait);
    LockGuard const guard(spares_lock_);
    for (Worker* const worker : workers_) {
        start_thread(*worker);
    }
}

void Scheduler::start_thread(Worker& worker)
{
    threads_.start(
        [](void* argument) {
            auto* const own = static_cast<Worker*>(argument);
            own->scheduler->run_worker(*own);
        },
        &worker);
    thread_count_.fetch_add(1, std::memory_order_relaxed);
}

bool Scheduler::start_spare() noexcept
{
    LockGuard const guard(spares_lock_);
    auto const unused = std::find_if(workers_.begin(), workers_.end(), [](Worker const* worker) {
        return worker->ended.load(std::memory_order_acquire);
    });
    Worker* spare = unused != workers_.end() ? *unused : nullptr;
    if (stopping_.load(std::memory_order_relaxed) ||
        (spare == nullptr && !workers_.has_capacity())) {
        return false;
    }
    begin_activity();
    try {
        if (spare == nullptr) {
            spare = &workers_.add(*this);
        }
        spare->reinstate();
        start_thread(*spare);
        return true;
    } catch (std::exception const&) {
        if (spare != nullptr) {
            spare->ended.store(true, std::memory_order_release);
        }
        end_activity();
        warn("stuck: cannot start a thread to replace a worker; raise the limit on threads");
        return false;
    }
}

void Scheduler::end_activity() noexcept
{
    if (active_.fetch_sub(1, std::memory_order_seq_cst) == 1) {
        went_idle();
    }
}

bool Scheduler::is_stuck(Runnable const& runnable) noexcept
{
    return std::any_of(workers_.begin(), workers_.end(), [&](Worker const* worker) {
        return worker->is_lost() && worker->running.load(std::memory_order_acquire) == &runnable;
    });
}

bool Scheduler::has_stuck_turn() noexcept
{
    return std::any_of(workers_.begin(), workers_.end(),
                       [](Worker const* worker) { return worker->is_lost(); });
}

void Scheduler::stop_threads()
{
    {
        LockGuard const guard(spares_lock_);
        stopping_.store(true, std::memory_order_seq_cst);
    }
    work_.wake_all();
    if (turn_watch_thread_ != nullptr) {
        auto const is_over = [](Worker const* worker) {
            return worker->ended.load(std::memory_order_acquire) || worker->is_lost();
        };
        block_until([&] { return std::all_of(workers_.begin(), workers_.end(), is_over); },
                    TimerWheel::never);
        turn_watch_thread_->stop();
    }
    auto const is_lost = [](void* worker) { return static_cast<Worker*>(worker)->is_lost(); };
    lost_threads_ = !threads_.join(is_lost) || lost_threads_;
    if (alarm_ != nullptr) {
        alarm_->stop();
    }
    LockGuard const guard(shared_lock_);
    is_closed_ = true;
}

bool Scheduler::block_until(std::function<bool()> const& done, std::int64_t due_milliseconds)
{
    refuse_if_inherited();
    if (executor_ != nullptr) {
        auto call = [](void* context) {
            return (*static_cast<std::function<bool()> const*>(context))();
        };
        bool const ends = due_milliseconds != TimerWheel::never;
        return executor_->run_until(call, const_cast<std::function<bool()>*>(&done),
                                    ends ? started_ + due_milliseconds * 1'000'000 : INT64_MAX);
    }
    for (;;) {
        std::uint32_t const epoch = nudges_.epoch();
        if (done()) {
            return true;
        }
        if (due_milliseconds == TimerWheel::never) {
            nudges_.sleep(epoch);
            continue;
        }
        std::int64_t const remaining = due_milliseconds - elapsed_milliseconds();
        if (remaining <= 0) {
            return false;
        }
        nudges_.sleep_for(epoch, remaining * 1'000);
    }
}

void Scheduler::nudge() noexcept
{
    nudges_.wake_all();
}

void Scheduler::warn(std::string_view line) noexcept
{
    if (!stopping_.load(std::memory_order_relaxed)) {
        warnings_.write(elapsed_milliseconds() / 1'000, line);
    }
}

// -- run queues

void Scheduler::ready(Runnable& runnable) noexcept
{
    Worker* const worker = this_thread().worker;
    if (worker != nullptr && worker->scheduler == this) [[likely]] {
        worker->schedule(runnable);
    } else if (executor_ != nullptr) {
        executor_->ready(runnable);
    } else {
        push_shared(runnable);
    }
}

void Scheduler::push_shared(Runnable& runnable) noexcept
{
    refuse_if_inherited();
    {
        LockGuard guard(shared_lock_);
        if (is_closed_) {
            return;
        }
        JANUS_DEBUG_ASSERT(shared_last_ != &runnable); // a runnable is queued at most once
        runnable.link = nullptr;
        if (shared_last_ != nullptr) {
            shared_last_->link = &runnable;
        } else {
            shared_first_ = &runnable;
        }
        shared_last_ = &runnable;
        shared_count_.fetch_add(1, std::memory_order_seq_cst);
    }
    if (sleepers_.load(std::memory_order_seq_cst) > 0 && !is_polled_ && !spares_processor()) {
        work_.wake_one();
    }
}

// Returns whether the last idle worker should stay asleep, to leave its CPU to the thread that does
// the pending work. If the busy workers neglect the shared queue, the watcher takes from it.
bool Scheduler::spares_processor() const noexcept
{
    return active_.load(std::memory_order_seq_cst) + 1 >=
               thread_count_.load(std::memory_order_relaxed) &&
           watched_.load(std::memory_order_seq_cst) && awaits_many();
}

Runnable* Scheduler::pop_shared() noexcept
{
    if (shared_count_.load(std::memory_order_seq_cst) == 0) {
        return nullptr;
    }
    LockGuard guard(shared_lock_);
    Runnable* const first = shared_first_;
    JANUS_DEBUG_ASSERT((first == nullptr) == (shared_count_.load() == 0));
    if (first != nullptr) {
        shared_first_ = first->link;
        if (shared_first_ == nullptr) {
            shared_last_ = nullptr;
        }
        shared_count_.fetch_sub(1, std::memory_order_relaxed);
    }
    return first;
}

void Scheduler::take_alike(Runnable const& example, std::vector<Runnable*>& taken)
{
    LockGuard guard(shared_lock_);
    shared_last_ = nullptr;
    for (Runnable** link = &shared_first_; *link != nullptr;) {
        if (is_alike(**link, example)) {
            taken.push_back(*link);
            *link = (*link)->link;
            shared_count_.fetch_sub(1, std::memory_order_seq_cst);
        } else {
            shared_last_ = *link;
            link = &shared_last_->link;
        }
    }
}

// Takes a batch, because actors that call each other refill the local queue so fast that taking one
// at a time would starve the shared queue.
Runnable* Scheduler::take_shared(Worker& worker) noexcept
{
    constexpr std::size_t max_batch = 64;
    Runnable* const first = pop_shared();
    if (first == nullptr) {
        return nullptr;
    }
    std::size_t const share = shared_count_.load(std::memory_order_relaxed) / worker_count_;
    for (std::size_t i = 0; i < std::min(share, max_batch); ++i) {
        Runnable* const next = pop_shared();
        if (next == nullptr) {
            break;
        }
        worker.push_back(*next);
    }
    return first;
}

StealTrial::Sample Scheduler::work_done() noexcept
{
    auto const count = [](std::atomic<std::uint64_t> const& counter) {
        return static_cast<std::int64_t>(counter.load(std::memory_order_relaxed));
    };
    StealTrial::Sample sample{elapsed_nanoseconds(), 0, 0};
    for (Worker const* const worker : workers_) {
        // Count a loop that yields as one long turn, not as many turns that are too short to steal.
        sample.turns += count(worker->picks) - count(worker->preemptions);
        sample.messages += count(worker->messages);
    }
    return sample;
}

// -- timers

std::int64_t Scheduler::instant_after(Duration time) noexcept
{
    if (time < long_wait) {
        return elapsed_milliseconds() + time.millis();
    }
    return coarse_milliseconds() + clock_->coarse_error() / 1'000'000 + time.millis();
}

void Scheduler::arm(WheelEntry& timer, std::int64_t due) noexcept
{
    Worker* const worker = this_thread().worker;
    TimerWheel& wheel =
        worker != nullptr && worker->scheduler == this ? worker->timers : shared_timers_;
    wheel.insert(timer, due);
    if (alarm_ != nullptr && due < alarm_due_.load(std::memory_order_seq_cst)) {
        alarm_due_.store(due, std::memory_order_seq_cst);
        alarm_->set(due);
    }
}

void Scheduler::fire_timers() noexcept
{
    // From here on, any thread that arms a timer also sets the alarm.
    alarm_due_.store(TimerWheel::never, std::memory_order_seq_cst);
    std::int64_t const now = elapsed_milliseconds();
    for (Worker* const worker : workers_) {
        worker->timers.advance(now);
    }
    shared_timers_.advance(now);
    if (alarm_ != nullptr) {
        std::int64_t const due = next_timer();
        if (due < alarm_due_.load(std::memory_order_seq_cst)) {
            alarm_due_.store(due, std::memory_order_seq_cst);
            alarm_->set(due);
        }
    }
}

void Scheduler::close_timers() noexcept
{
    for (Worker* const worker : workers_) {
        worker->timers.close();
    }
    shared_timers_.close();
}

void Scheduler::for_each_timer(std::function<void(WheelEntry const&)> const& visit)
{
    shared_timers_.for_each(visit);
    for (Worker* const worker : workers_) {
        worker->timers.for_each(visit);
    }
}

// A simulation also stops where timers only cascade, because that costs it no wake-up.
std::int64_t Scheduler::next_timer() noexcept
{
    auto const next = executor_ != nullptr ? &TimerWheel::next_due : &TimerWheel::next_firing;
    std::int64_t due = (shared_timers_.*next)();
    for (Worker* const worker : workers_) {
        due = std::min(due, (worker->timers.*next)());
    }
    return due;
}

// -- strands

StrandRef::StrandRef(Strand* strand) noexcept : strand_(strand)
{
    if (strand != nullptr) {
        strand->keep();
    }
}

StrandRef::~StrandRef()
{
    if (strand_ != nullptr) {
        strand_->drop();
    }
}

bool Strand::enter(Runnable& runnable) noexcept
{
    LockGuard guard(lock_);
    if (!is_taken_ || reserved_for_ == &runnable) {
        is_taken_ = true;
        reserved_for_ = nullptr;
        return true;
    }
    JANUS_DEBUG_ASSERT(last_ != &runnable); // a runnable waits at most once
    runnable.link = nullptr;
    if (last_ != nullptr) {
        last_->link = &runnable;
    } else {
        first_ = &runnable;
    }
    last_ = &runnable;
    return false;
}

void Strand::leave() noexcept
{
    Runnable* next = nullptr;
    {
        LockGuard guard(lock_);
        JANUS_DEBUG_ASSERT(is_taken_ && reserved_for_ == nullptr); // the caller is inside
        next = first_;
        is_taken_ = next != nullptr;
        reserved_for_ = next;
        if (next != nullptr) {
            first_ = next->link;
            if (first_ == nullptr) {
                last_ = nullptr;
            }
        }
    }
    if (next != nullptr) {
        scheduler_.ready(*next);
    }
}

void Strand::reserve_for(Runnable& runnable) noexcept
{
    LockGuard guard(lock_);
    JANUS_DEBUG_ASSERT(is_taken_ && reserved_for_ == nullptr); // the caller is inside
    reserved_for_ = &runnable;
}

} // namespace janus::detail
