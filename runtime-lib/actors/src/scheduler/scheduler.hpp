#pragma once
// Scheduler owns a node's workers, run queues and timers. It runs Runnables without knowing about
// actors; the derived class defines what a turn does. A Strand keeps the turns of several cells
// from running at the same time. Any thread may use a member unless it says otherwise.

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/scheduler/runnable.hpp>
#include <janus/detail/scheduler/strand_ref.hpp>
#include <janus/detail/scheduler/wheel_entry.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

#include "scheduler/turn_watch.hpp"
#include "scheduler/worker.hpp"
#include "seams/limited_warnings.hpp"
#include "seams/lock.hpp"
#include "seams/node_clock.hpp"
#include "seams/processes.hpp"
#include "seams/real_world.hpp"
#include "seams/threads.hpp"

namespace janus::detail {

class Poller;

/// Tells a forked child, on standard error, that it cannot use its parent's system.
void report_inherited_system() noexcept;

class Scheduler {
public:
    struct Settings {
        unsigned workers = 0; // 0 starts one worker for each CPU
        std::int64_t shutdown_milliseconds = 5'000;
        std::int64_t stuck_after_milliseconds = 500;
        Seams seams; // `log` must be set
    };

    Scheduler(Scheduler const&) = delete;
    Scheduler& operator=(Scheduler const&) = delete;

    // -- run queues
    void ready(Runnable& runnable) noexcept;
    void push_shared(Runnable& runnable) noexcept;
    Runnable* pop_shared() noexcept;
    bool has_shared() const noexcept { return shared_count_.load(std::memory_order_relaxed) != 0; }
    // Moves the runnables that are like `example` from the shared queue to the end of `taken`.
    void take_alike(Runnable const& example, std::vector<Runnable*>& taken);
    // Pops from the shared queue, and also moves a fair share of that queue to the worker's queue.
    Runnable* take_shared(Worker& worker) noexcept;
    // Waits for the worker's next turn. Returns null when its thread must end. Call it on that
    // thread.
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
    // Keeps the node from looking idle until `end_activity`, as a busy worker does.
    void begin_activity() noexcept { active_.fetch_add(1, std::memory_order_seq_cst); }
    void end_activity() noexcept;
    // Returns whether a worker or another activity is busy, or the shared queue has work.
    bool has_work() const noexcept
    {
        return active_.load(std::memory_order_seq_cst) != 0 ||
               shared_count_.load(std::memory_order_seq_cst) != 0;
    }
    // Wakes an idle worker to watch the busy workers, unless one is already watching.
    void call_watcher() noexcept;
    // Returns whether so much work is pending that the thread that does it needs its own CPU.
    bool awaits_many() const noexcept { return pending() >= 32; }

    // -- input from sockets
    // Returns the poller through which the workers read sockets, and opens it on the first call.
    // Returns null in a simulation, and on a platform that has no poller.
    std::shared_ptr<Poller> poller();
    bool has_poller() const noexcept { return open_poller_.load() != nullptr; }
    // Reads the sockets between two turns of a busy worker, unless an idle worker is waiting for
    // them or they were read a moment ago. It also wakes TurnWatch if a burst has become long.
    void poll_if_due() noexcept;

    // -- threads
    // Returns whether the threads are in the process from which this one was forked.
    bool is_inherited() const noexcept
    {
        return executor_ == nullptr && fork_depth_ != fork_depth();
    }
    // Aborts the process with an explanation if `is_inherited()`, because no turn would ever run.
    void refuse_if_inherited() const noexcept;
    // Stops and joins the threads. Only stuck turns may still be running afterwards.
    void stop_threads();
    // Returns whether a stuck turn outlived `stop_threads`. It may still access any memory.
    bool has_lost_threads() const noexcept { return lost_threads_; }
    // Announces the shutdown.
    void begin_stopping() noexcept { closing_.store(true, std::memory_order_release); }
    bool is_stopping() const noexcept { return closing_.load(std::memory_order_acquire); }
    // Returns how many workers take turns, which is 0 in a simulation.
    std::size_t worker_count() const noexcept { return worker_count_; }
    // Returns all workers, including those that have been replaced.
    WorkerList const& workers() const noexcept { return workers_; }
    // Returns the total work that all workers have done so far.
    StealTrial::Sample work_done() noexcept;
    // Starts a thread in place of a worker that has been retired. Returns false if the system has
    // no thread left, or if the threads are being stopped.
    bool start_spare() noexcept;
    // Returns whether the runnable's current turn has lasted longer than the shutdown timeout.
    bool is_stuck(Runnable const& runnable) noexcept;
    bool has_stuck_turn() noexcept;
    // Blocks the calling thread, which must not be a worker, until `done()` or the due time.
    // Returns false on timeout. Other threads call `nudge` when `done()` may have become true.
    bool block_until(std::function<bool()> const& done, std::int64_t due_milliseconds);
    void nudge() noexcept;

    // -- time
    std::int64_t start_nanoseconds() const noexcept { return started_; }
    std::int64_t elapsed_nanoseconds() noexcept { return clock_->boot_nanoseconds() - started_; }
    std::int64_t elapsed_milliseconds() noexcept { return elapsed_nanoseconds() / 1'000'000; }
    // Returns the time in milliseconds after `time`. Long durations use the coarse clock and are
    // padded so that they never end early.
    std::int64_t instant_after(Duration time) noexcept;
    // Returns the elapsed time cheaply, but up to a few milliseconds behind.
    std::int64_t coarse_milliseconds() noexcept
    {
        return (clock_->coarse_nanoseconds() - started_) / 1'000'000;
    }
    void arm(WheelEntry& timer, std::int64_t due) noexcept;
    void fire_timers() noexcept;
    std::int64_t next_timer() noexcept;
    void for_each_timer(std::function<void(WheelEntry const&)> const& visit);

    NodeClock& clock() noexcept { return node_clock_; }
    Log& log() noexcept { return *log_; }
    Executor* executor() noexcept { return executor_; }
    // Returns how long a stopping actor may take to drain its mailbox, and again to run on_stop.
    std::int64_t shutdown_milliseconds() const noexcept { return shutdown_; }
    // Logs a rate-limited warning. It is dropped while the system is shutting down.
    void warn(std::string_view line) noexcept;

    /// Wakes the actors that may still be waiting without a timer; see `Worker::deferred`.
    virtual void wake_waiting(Runnable* const* first, std::uint32_t count) noexcept = 0;
    /// Logs the turn. TurnWatch calls this on its own thread, while the turn may end at any moment.
    virtual void report_stuck_turn(StuckTurn const& turn) = 0;
    /// Returns whether the runnable is `main`, which may well compute for a long time.
    virtual bool is_main(Runnable const& runnable) const noexcept = 0;
    /// Returns whether two runnables run the same code, as far as any thread can tell.
    virtual bool is_alike(Runnable const& a, Runnable const& b) const noexcept = 0;

protected:
    explicit Scheduler(Settings const& settings);
    ~Scheduler();

    // Starts the workers, which call `run_turns`. Call it last in the derived constructor, and only
    // if there is no executor.
    void start_threads(Settings const& settings);
    // Runs turns from `next` on the worker's thread, until `next` returns null.
    virtual void run_turns(Worker& worker) = 0;
    // Called by the thread that ends the last activity, usually a worker that has run out of work.
    virtual void went_idle() noexcept = 0;
    // Returns the number of operations outside the workers, such as commits, that will create work.
    virtual std::int64_t pending() const noexcept = 0;

    void close_timers() noexcept;

private:
    void start_thread(Worker& worker);
    void run_worker(Worker& worker);
    void end_worker(Worker& worker) noexcept;
    Runnable* find_work(Worker& worker);
    bool spares_processor() const noexcept;
    void spin(Worker& worker) noexcept;
    bool poll_input() noexcept;
    void sleep(std::uint32_t epoch, std::optional<Duration> timeout);
    Runnable* watch(Worker& worker, struct Watch& state);
    Runnable* steal_on_trial(Worker& worker, struct Watch& state, StealTrial::Sample now) noexcept;
    Runnable* steal_eagerly(Worker& worker, std::int64_t until) noexcept;
    Worker& other_worker(Worker const& worker, std::size_t distance) const noexcept;
    Runnable* pop_left_over(struct Watch& state);

    RealClock real_clock_;
    Clock* clock_;
    Log* log_;
    NodeClock node_clock_{*clock_, *log_};
    LimitedWarnings warnings_;
    Executor* executor_;
    std::int64_t started_;
    std::int64_t shutdown_;
    unsigned const fork_depth_ = fork_depth();

    WorkerList workers_;
    std::size_t worker_count_ = 0;
    WorkerThreads threads_;
    std::atomic<std::uint32_t> thread_count_{0}; // includes the threads of replaced workers
    Lock spares_lock_; // ensures that no spare starts once `stopping_` is set
    std::unique_ptr<TurnWatch> turn_watch_;
    std::unique_ptr<WatchThread> turn_watch_thread_;
    bool lost_threads_ = false;
    std::atomic<bool> closing_{false};
    std::unique_ptr<AlarmThread> alarm_;
    TimerWheel shared_timers_;
    std::atomic<std::int64_t> alarm_due_{TimerWheel::never};

    Lock shared_lock_;
    // The threads have stopped. Queuing a cell would then overwrite `Runnable::in_place`, its own
    // or its predecessor's, while the node destroys that cell.
    bool is_closed_ = false;
    Runnable* shared_first_ = nullptr;
    Runnable* shared_last_ = nullptr;
    std::atomic<std::uint32_t> shared_count_{0};
    EventCount work_;
    std::atomic<std::uint32_t> sleepers_{0};
    std::atomic<std::uint32_t> active_{0};
    // Set while a worker polls the shared queue, so that no worker need be woken.
    std::atomic<bool> is_polled_{false};
    BusyPoll polling_;
    std::atomic<bool> watched_{false};
    std::atomic<bool> stopping_{false};

    Lock poller_lock_;
    std::shared_ptr<Poller> poller_;
    std::atomic<Poller*> open_poller_{nullptr}; // `poller_`, for readers without the lock
    std::atomic<std::int64_t> polled_at_ns_{0}; // when the sockets were last read

    EventCount nudges_;
};

// A Strand serialises the turns of cells that share variables, such as a task and its spawner, or
// all users of module-level variables. A turn enters its strand first and leaves it at its end.
// Cells that arrive meanwhile queue in the strand. Any thread may use it.
class Strand : public Pooled {
public:
    explicit Strand(Scheduler& scheduler) : scheduler_(scheduler) {}
    Strand(Strand const&) = delete;
    Strand& operator=(Strand const&) = delete;

    // Returns false if another turn is inside, and schedules the runnable again when it is next.
    // That turn may be the runnable's own previous turn, because a cell can be woken as soon as it
    // parks.
    bool enter(Runnable& runnable) noexcept;
    void leave() noexcept;
    // Ends a turn without leaving, so that no other cell enters before this runnable's next turn.
    void reserve_for(Runnable& runnable) noexcept;

    void keep() noexcept { owners_.fetch_add(1, std::memory_order_relaxed); }
    void drop() noexcept
    {
        if (owners_.fetch_sub(1, std::memory_order_acq_rel) == 1) {
            delete this;
        }
    }

private:
    ~Strand() = default;

    Scheduler& scheduler_;
    std::atomic<std::uint32_t> owners_{0};
    Lock lock_;
    bool is_taken_ = false;
    Runnable* reserved_for_ = nullptr; // meaningful only while is_taken_ is set
    Runnable* first_ = nullptr;
    Runnable* last_ = nullptr;
};

} // namespace janus::detail
