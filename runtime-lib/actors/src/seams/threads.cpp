// The primitives with which threads sleep and wake each other come first, and then the threads that
// are built on them.
#include "seams/threads.hpp"

#include <climits>
#include <ctime>
#include <optional>
#include <utility>

#include <sched.h>
#include <unistd.h>

#include "platform/platform.hpp"
#include "seams/interrupts.hpp"
#include "seams/poller.hpp"
#include "seams/thread_stack.hpp"

namespace janus::detail {

// WakeTimer lets one thread sleep until an instant that any thread may change. Where the platform
// allows, a change does not wake the sleeper, which would cost several times as much.
class WakeTimer {
public:
    WakeTimer() : kernel_timer_(platform::open_timer()) {}

    ~WakeTimer()
    {
        if (kernel_timer_) {
            ::close(*kernel_timer_);
        }
    }

    WakeTimer(WakeTimer const&) = delete;
    WakeTimer& operator=(WakeTimer const&) = delete;

    /// Makes the timer expire after `delay`, or never if there is none. An earlier expiry that has
    /// not ended a `wait` is forgotten.
    void set(std::optional<Duration> delay) noexcept
    {
        std::lock_guard const guard(mutex_);
        if (is_closed_) {
            return;
        }
        if (kernel_timer_) {
            platform::set_timer(*kernel_timer_, delay);
        } else if (delay) {
            due_ =
                std::chrono::steady_clock::now() + std::chrono::nanoseconds(delay->nanoseconds());
            changed_.notify_one();
        } else {
            due_.reset();
        }
    }

    /// Waits until the timer has expired, and may return early. Returns false after `close`.
    bool wait() noexcept
    {
        std::unique_lock lock(mutex_);
        if (kernel_timer_ && !is_closed_) {
            lock.unlock();
            platform::wait_for_timer(*kernel_timer_);
            lock.lock();
            return !is_closed_;
        }
        while (!is_closed_ && (!due_ || std::chrono::steady_clock::now() < *due_)) {
            if (auto const due = due_) {
                changed_.wait_until(lock, *due);
            } else {
                changed_.wait(lock);
            }
        }
        due_.reset();
        return !is_closed_;
    }

    /// Ends the current `wait` and all later ones.
    void close() noexcept
    {
        std::lock_guard const guard(mutex_);
        is_closed_ = true;
        if (kernel_timer_) {
            platform::set_timer(*kernel_timer_, Duration());
        }
        changed_.notify_one();
    }

private:
    std::optional<int> const kernel_timer_;
    std::mutex mutex_;
    bool is_closed_ = false;
    // These two are used only if there is no timer of the kernel.
    std::condition_variable changed_;
    std::optional<std::chrono::steady_clock::time_point> due_;
};

// -- event counts

namespace {

constexpr std::int64_t never = INT64_MAX;
// The sleepers begin after this many events, so that they need not wait for a very long batch.
constexpr int max_deferred_wakes = 256;

constinit thread_local WakeBatch* wake_batch = nullptr;

} // namespace

WakeBatch::WakeBatch() noexcept : outer_(std::exchange(wake_batch, this)) {}

WakeBatch::~WakeBatch()
{
    flush();
    wake_batch = outer_;
}

void WakeBatch::add(EventCount& events) noexcept
{
    if (events_ != &events || count_ == max_deferred_wakes) {
        flush();
    }
    events_ = &events;
    ++count_;
}

void WakeBatch::flush() noexcept
{
    if (count_ != 0) {
        events_->wake(std::exchange(count_, 0));
    }
}

void EventCount::sleep(std::uint32_t seen) noexcept
{
    platform::wait(epoch_, seen, nullptr);
}

void EventCount::sleep_for(std::uint32_t seen, std::int64_t microseconds) noexcept
{
    timespec limit{};
    limit.tv_sec = microseconds / 1'000'000;
    limit.tv_nsec = microseconds % 1'000'000 * 1'000;
    platform::wait(epoch_, seen, &limit);
}

void EventCount::wake_one() noexcept
{
    epoch_.fetch_add(1, std::memory_order_seq_cst);
    if (wake_batch != nullptr) {
        wake_batch->add(*this);
    } else {
        wake(1);
    }
}

void EventCount::wake_all() noexcept
{
    epoch_.fetch_add(1, std::memory_order_seq_cst);
    wake(INT_MAX);
}

void EventCount::wake(int count) noexcept
{
    if (Poller const* const poller = poller_.exchange(nullptr)) {
        poller->interrupt();
        --count;
    }
    if (count > 0) {
        platform::wake(epoch_, count);
    }
}

void yield_thread() noexcept
{
    sched_yield();
}

// -- threads

void WorkerThreads::start(void (*run)(void*), void* argument)
{
    auto const earlier = std::ranges::find(threads_, argument, &Started::argument);
    if (earlier == threads_.end()) {
        threads_.reserve(threads_.size() + 1); // so that nothing throws once the thread runs
        threads_.push_back({start_program_thread([run, argument] { run(argument); }), argument});
        return;
    }
    earlier->thread = start_program_thread([run, argument, ending = earlier->thread] {
        ::pthread_join(ending, nullptr);
        run(argument);
    });
}

bool WorkerThreads::join(bool (*lost)(void* argument))
{
    bool all = true;
    for (Started& started : threads_) {
        if (lost(started.argument)) {
            ::pthread_detach(started.thread);
            all = false;
        } else {
            ::pthread_join(started.thread, nullptr);
        }
    }
    threads_.clear();
    return all;
}

WatchThread::WatchThread(std::function<std::int64_t()> look, Duration wake_delay)
    : look_(std::move(look)), wake_delay_(wake_delay), timer_(std::make_unique<WakeTimer>())
{
    thread_ = start_service_thread([this] { run(); });
}

WatchThread::~WatchThread()
{
    stop();
}

void WatchThread::stop()
{
    timer_->close();
    if (thread_.joinable()) {
        thread_.join();
    }
}

void WatchThread::wake_up() noexcept
{
    std::lock_guard const guard(mutex_);
    if (asleep_.exchange(false, std::memory_order_seq_cst)) {
        is_waking_ = true;
        postpone_at_ = {};
        timer_->set(wake_delay_);
    }
}

// The thread still counts as asleep, so that a `wake` can shorten the delay.
void WatchThread::wake_lazily(Duration now, Duration delay) noexcept
{
    std::lock_guard const guard(mutex_);
    if (is_asleep() && now >= postpone_at_) {
        postpone_at_ = now + nanoseconds(delay.nanoseconds() / 2);
        timer_->set(delay);
    }
}

// As in `run`, `asleep_` is set before the condition is read, so that no wake-up is lost.
void WatchThread::cancel_wake(std::function<bool()> const& is_unneeded) noexcept
{
    std::lock_guard const guard(mutex_);
    if (!is_waking_) {
        return;
    }
    asleep_.store(true, std::memory_order_seq_cst);
    if (is_unneeded()) {
        is_waking_ = false;
        timer_->set(std::nullopt);
    } else {
        asleep_.store(false, std::memory_order_seq_cst);
    }
}

// From here on, no other thread changes the timer.
void WatchThread::stay_awake() noexcept
{
    std::lock_guard const guard(mutex_);
    is_waking_ = false;
    postpone_at_ = {};
    asleep_.store(false, std::memory_order_seq_cst);
}

void WatchThread::run()
{
    do {
        stay_awake();
        std::int64_t pause = look_();
        if (pause == 0) {
            // A worker marks itself as running and then reads `asleep_`. Using the opposite order
            // here ensures that no wake-up is lost.
            asleep_.store(true, std::memory_order_seq_cst);
            pause = look_();
        }
        if (pause > 0) {
            stay_awake();
            timer_->set(microseconds(pause));
        }
    } while (timer_->wait());
}

AlarmThread::AlarmThread(std::function<std::int64_t()> elapsed_nanoseconds,
                         std::function<void()> fire)
    : elapsed_nanoseconds_(std::move(elapsed_nanoseconds)), fire_(std::move(fire)),
      timer_(std::make_unique<WakeTimer>()), due_(never)
{
    thread_ = start_service_thread([this] { run(); });
}

AlarmThread::~AlarmThread()
{
    stop();
}

void AlarmThread::stop()
{
    timer_->close();
    if (thread_.joinable()) {
        thread_.join();
    }
}

void AlarmThread::set(std::int64_t due_milliseconds) noexcept
{
    std::lock_guard const guard(mutex_);
    if (due_milliseconds < due_) {
        due_ = due_milliseconds;
        timer_->set(time_until_due());
    }
}

Duration AlarmThread::time_until_due() const
{
    return nanoseconds(due_ * 1'000'000 - elapsed_nanoseconds_());
}

// Returns whether the instant has come. Otherwise the timer runs for the remaining time.
bool AlarmThread::take_due()
{
    std::lock_guard const guard(mutex_);
    if (due_ == never) {
        return false;
    }
    if (Duration const remaining = time_until_due(); remaining > Duration()) {
        timer_->set(remaining);
        return false;
    }
    due_ = never;
    return true;
}

void AlarmThread::run()
{
    while (timer_->wait()) {
        if (take_due()) {
            fire_();
        }
    }
}

WorkThread::WorkThread(std::function<bool()> run)
    : run_(std::move(run)), thread_(start_service_thread([this] { loop(); }))
{}

void WorkThread::stop()
{
    stopping_.store(true, std::memory_order_seq_cst);
    wakes_.wake_all();
    if (thread_.joinable()) {
        thread_.join();
    }
}

void WorkThread::loop()
{
    for (;;) {
        std::uint32_t const seen = wakes_.epoch();
        bool const stopping = stopping_.load(std::memory_order_seq_cst);
        if (run_()) {
            continue;
        }
        if (stopping) {
            return;
        }
        wakes_.sleep(seen);
    }
}

} // namespace janus::detail
