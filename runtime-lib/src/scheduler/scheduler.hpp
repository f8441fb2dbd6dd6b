#pragma once
// Scheduler: the workers of a node, their queues and its timers. It runs whatever is Runnable; what
// a turn does, and what the things it runs wait for, is known to the class that derives from it.
// Every member may be used on any thread unless it says otherwise.

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <janus/detail/scheduler/runnable.hpp>
#include <janus/detail/scheduler/wheel_entry.hpp>
#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

#include "scheduler/turn_watch.hpp"
#include "scheduler/worker.hpp"
#include "scheduler/worker_list.hpp"
#include "seams/busy_poll.hpp"
#include "seams/limited_warnings.hpp"
#include "seams/lock.hpp"
#include "seams/real_world.hpp"
#include "seams/threads.hpp"

namespace janus::detail {

class Scheduler {
public:
    struct Settings {
        unsigned workers = 0; // 0: as many as processors
        std::int64_t shutdown_milliseconds = 5'000;
        std::int64_t stuck_after_milliseconds = 30'000;
        Seams seams; // with a log
    };

    Scheduler(Scheduler const&) = delete;
    Scheduler& operator=(Scheduler const&) = delete;

    // -- what can run
    void ready(Runnable& runnable) noexcept;
    void push_shared(Runnable& runnable) noexcept;
    Runnable* pop_shared() noexcept;
    bool has_shared() const noexcept { return shared_count_.load(std::memory_order_relaxed) != 0; }
    // Also puts a share of the queue into the worker's own.
    Runnable* take_shared(Worker& worker) noexcept;
    // The worker's next turn; null when its thread is to end. Only on that thread.
    Runnable* next(Worker& worker)
    {
        Runnable* found = worker.pick();
        if (found == nullptr && !worker.is_replaced()) {
            found = find_work(worker);
        }
        if (found != nullptr) {
            worker.running.store(found, std::memory_order_release);
        }
        return found;
    }
    // A worker has more than one thing to run: somebody should look whether it needs help.
    void call_watcher() noexcept;
    // So much is pending that the thread which does it needs a processor of its own.
    bool awaits_many() const noexcept { return pending() >= 32; }

    // -- the threads Stops and joins them; nothing runs afterwards, but for turns that do not end.
    void stop_threads();
    // Some turn did not: it may still use whatever there is.
    bool has_lost_threads() const noexcept { return lost_threads_; }
    // From now on turns that do not end are not waited for.
    void begin_stopping() noexcept { closing_.store(true, std::memory_order_release); }
    bool is_stopping() const noexcept { return closing_.load(std::memory_order_acquire); }
    WorkerList const& workers() const noexcept { return workers_; }
    // By all workers up to now.
    StealTrial::Sample work_done() noexcept;
    // By a spare one, once its turn has lasted too long. False if that is over or cannot be done.
    bool replace(Worker& worker);
    // Its turn lasts longer than stopping may take.
    bool is_stuck(Runnable const& runnable) noexcept;
    bool has_stuck_turn() noexcept;
    // Blocks this thread, which is no worker, until `done` or the instant; other threads call
    // `nudge` when it may have become true. False if it did not.
    bool block_until(std::function<bool()> const& done, std::int64_t due_milliseconds);
    void nudge() noexcept;

    // -- time
    std::int64_t start_nanoseconds() const noexcept { return started_; }
    std::int64_t elapsed_nanoseconds() noexcept { return clock_->boot_nanoseconds() - started_; }
    std::int64_t elapsed_milliseconds() noexcept { return elapsed_nanoseconds() / 1'000'000; }
    // Milliseconds; long times are measured with the coarse clock, and never end early.
    std::int64_t instant_after(Duration time) noexcept;
    // May be some milliseconds behind.
    std::int64_t coarse_milliseconds() noexcept
    {
        return (clock_->coarse_nanoseconds() - started_) / 1'000'000;
    }
    void arm(WheelEntry& timer, std::int64_t due) noexcept;
    void fire_timers() noexcept;
    std::int64_t next_timer() noexcept;

    Clock& clock() noexcept { return *clock_; }
    Log& log() noexcept { return *log_; }
    Executor* executor() noexcept { return executor_; }
    // How long an actor that was told to stop may go on with what is queued, then with on_stop.
    std::int64_t shutdown_milliseconds() const noexcept { return shutdown_; }
    // At most a few each second are written; none while the system ends.
    void warn(std::string_view line) noexcept;

    /// Wakes the actors that may still be waiting without a timer; see `Worker::deferred`.
    virtual void wake_waiting(Runnable* const* first, std::uint32_t count) noexcept = 0;
    // `Room <5> has been handling ChatMsg.Send`
    virtual std::string describe_turn(Runnable const& runnable) const = 0;

protected:
    explicit Scheduler(Settings const& settings);
    ~Scheduler();

    // Last in the constructor, and never with an executor: runs `run_turns` on each worker's
    // thread.
    void start_threads(Settings const& settings);
    // Takes turns from `next` until there is none, on the thread of the worker.
    virtual void run_turns(Worker& worker) = 0;
    // No worker has anything to do. On the thread of the one that had.
    virtual void went_idle() noexcept = 0;
    // How much is under way elsewhere that will make work, such as commits.
    virtual std::int64_t pending() const noexcept = 0;

    bool has_work() const noexcept
    {
        return active_.load(std::memory_order_seq_cst) != 0 ||
               shared_count_.load(std::memory_order_seq_cst) != 0;
    }
    void close_timers() noexcept;

private:
    void start_thread(Worker& worker);
    void run_worker(Worker& worker);
    void end_worker(Worker& worker) noexcept;
    Runnable* find_work(Worker& worker);
    bool spares_processor() const noexcept;
    void poll_shared(Worker& worker) noexcept;
    Runnable* watch(Worker& worker, struct Watch& state);
    Runnable* steal_on_trial(Worker& worker, struct Watch& state, StealTrial::Sample now) noexcept;
    Runnable* steal_eagerly(Worker& worker, std::int64_t until) noexcept;
    Worker& other_worker(Worker const& worker, std::size_t distance) const noexcept;
    Runnable* pop_left_over(struct Watch& state);

    RealClock real_clock_;
    Clock* clock_;
    Log* log_;
    LimitedWarnings warnings_;
    Executor* executor_;
    std::int64_t started_;
    std::int64_t shutdown_;

    WorkerList workers_;
    WorkerThreads threads_;
    std::unique_ptr<TurnWatch> turn_watch_;
    std::unique_ptr<WatchThread> turn_watch_thread_;
    bool lost_threads_ = false;
    std::atomic<bool> closing_{false};
    std::unique_ptr<AlarmThread> alarm_;
    TimerWheel shared_timers_;
    std::atomic<std::int64_t> alarm_due_{TimerWheel::never};

    Lock shared_lock_;
    Runnable* shared_first_ = nullptr;
    Runnable* shared_last_ = nullptr;
    std::atomic<std::uint32_t> shared_count_{0};
    EventCount work_;
    std::atomic<std::uint32_t> sleepers_{0};
    std::atomic<std::uint32_t> active_{0};
    std::atomic<bool> is_polled_{false}; // the shared queue, so nobody need be woken
    BusyPoll polling_;
    std::atomic<bool> watched_{false};
    std::atomic<bool> stopping_{false};

    EventCount nudges_;
};

} // namespace janus::detail
