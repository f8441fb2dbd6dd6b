#pragma once
// The threads of a real system, and the primitives with which they sleep and wake each other.

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include <pthread.h>

#include <janus/values/time_values.hpp>

namespace janus::detail {

class Poller;
class WakeTimer;

// An event count. A waker first changes the condition and then calls `wake_one` or `wake_all`. A
// sleeper reads the epoch, checks the condition, and then sleeps unless the epoch has changed.
class EventCount {
public:
    std::uint32_t epoch() const noexcept { return epoch_.load(std::memory_order_seq_cst); }
    void sleep(std::uint32_t seen) noexcept;
    void sleep_for(std::uint32_t seen, std::int64_t microseconds) noexcept;
    void wake_one() noexcept;
    void wake_all() noexcept;
    // Announces that one sleeper waits in `poller` instead, or with null that it no longer does.
    // That sleeper is woken first. It must compare the epoch after this call.
    void set_polling_sleeper(Poller* poller) noexcept { poller_.store(poller); }

private:
    friend class WakeBatch;

    void wake(int count) noexcept;

    std::atomic<std::uint32_t> epoch_{0};
    std::atomic<Poller*> poller_{nullptr};
};

// Defers this thread's calls of `wake_one` while it exists, because a system call for each of many
// events costs more than handling them. The thread must not wait for the sleepers meanwhile.
class WakeBatch {
public:
    WakeBatch() noexcept;
    ~WakeBatch();
    WakeBatch(WakeBatch const&) = delete;
    WakeBatch& operator=(WakeBatch const&) = delete;

    void add(EventCount& events) noexcept;

private:
    void flush() noexcept;

    WakeBatch* const outer_;
    EventCount* events_ = nullptr;
    int count_ = 0;
};

// Yields the CPU to another runnable thread, if there is one.
void yield_thread() noexcept;

class WorkerThreads {
public:
    // Starts a thread. An earlier thread with the same argument must be about to end, and the new
    // thread joins it first. Throws std::system_error.
    void start(void (*run)(void*), void* argument);
    // Joins the threads, but detaches those for which `lost(argument)` is true. Returns false if it
    // detached any.
    bool join(bool (*lost)(void* argument));

private:
    struct Started {
        pthread_t thread;
        void* argument;
    };
    std::vector<Started> threads_;
};

// Calls a function repeatedly. The function returns the microseconds until its next call, or 0 to
// sleep until `wake`.
class WatchThread {
public:
    // The first call after `wake` is delayed by `wake_delay`.
    WatchThread(std::function<std::int64_t()> look, Duration wake_delay);
    ~WatchThread();
    // Wakes the thread. This costs only one load if the thread is already awake.
    void wake() noexcept
    {
        if (is_asleep()) [[unlikely]] {
            wake_up();
        }
    }
    // Wakes the thread within `delay`, and moves the timer at most once in half of that time. While
    // such calls keep coming the thread stays asleep, so each one replaces the earlier ones.
    void wake_lazily(Duration now, Duration delay) noexcept;
    bool is_asleep() const noexcept { return asleep_.load(std::memory_order_seq_cst); }
    // Takes back a `wake` whose delay is not over, provided that `is_unneeded` returns true. A
    // caller of `wake` must first make that result false.
    void cancel_wake(std::function<bool()> const& is_unneeded) noexcept;
    void stop();

private:
    void run();
    void wake_up() noexcept;
    void stay_awake() noexcept;

    std::function<std::int64_t()> const look_;
    Duration const wake_delay_;
    std::unique_ptr<WakeTimer> const timer_;
    std::atomic<bool> asleep_{false};
    std::mutex mutex_;
    bool is_waking_ = false; // the timer was set by `wake`, and not by the thread itself
    Duration postpone_at_;   // before this instant, the timer is set as `wake_lazily` needs it
    std::thread thread_;
};

// Calls `fire` at or soon after the earliest instant that was set.
class AlarmThread {
public:
    AlarmThread(std::function<std::int64_t()> elapsed_nanoseconds, std::function<void()> fire);
    ~AlarmThread();
    void set(std::int64_t due_milliseconds) noexcept;
    void stop();

private:
    void run();
    bool take_due();
    Duration time_until_due() const;

    std::function<std::int64_t()> elapsed_nanoseconds_;
    std::function<void()> fire_;
    std::unique_ptr<WakeTimer> const timer_;
    std::mutex mutex_;
    std::int64_t due_;
    std::thread thread_;
};

// BusyPoll spins for some microseconds before a thread sleeps, because waking the thread may take
// longer than the awaited event. It backs off exponentially when spinning finds nothing. Only one
// thread at a time may use it.
class BusyPoll {
public:
    // Calls `poll(keep_polling)`, which must spin while `keep_polling()` is true and return whether
    // it found something. Returns that result, or false while backing off.
    template <class Poll> bool with(Poll poll)
    {
        if (to_skip_ != 0) {
            --to_skip_;
            return false;
        }
        auto const limit = Clock::now() + max_spin_time;
        bool const has_found = poll([limit] {
            yield_thread();
            return Clock::now() < limit;
        });
        misses_ = has_found && Clock::now() < limit ? 0 : std::min(misses_ + 1, max_misses);
        to_skip_ = (1U << misses_) / 4; // the first miss skips nothing
        return has_found;
    }

    template <class Condition> bool until(Condition holds)
    {
        return with([&](auto keep_polling) {
            while (!holds() && keep_polling()) {
            }
            return holds();
        });
    }

private:
    using Clock = std::chrono::steady_clock;
    static constexpr std::chrono::microseconds max_spin_time{80};
    static constexpr std::uint32_t max_misses = 8; // at most 64 calls in a row are skipped

    std::uint32_t misses_ = 0;
    std::uint32_t to_skip_ = 0;
};

// WorkThread calls a function on a dedicated thread as long as the function returns true, and then
// sleeps until `notify`. The destructor waits until all work is done.
class WorkThread {
public:
    explicit WorkThread(std::function<bool()> run);
    ~WorkThread() { stop(); }
    WorkThread(WorkThread const&) = delete;
    WorkThread& operator=(WorkThread const&) = delete;

    // Signals that there may be new work. Any thread may call it.
    void notify() noexcept { wakes_.wake_one(); }
    // Waits until all work is done, and ends the thread. Later notifications have no effect.
    void stop();

private:
    void loop();

    std::function<bool()> run_;
    EventCount wakes_;
    std::atomic<bool> stopping_{false};
    std::thread thread_;
};

} // namespace janus::detail
