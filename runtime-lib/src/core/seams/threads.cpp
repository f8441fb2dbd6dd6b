#include "seams/threads.hpp"

#include <algorithm>
#include <chrono>
#include <climits>
#include <ctime>
#include <utility>

#include <sched.h>

#include "platform/platform.hpp"
#include "seams/poller.hpp"
#include "seams/thread_stack.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t never = INT64_MAX;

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
    if (events_ != &events) {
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
    wake_batch != nullptr ? wake_batch->add(*this) : wake(1);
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

WatchThread::WatchThread(std::function<std::int64_t()> look) : look_(std::move(look))
{
    thread_ = std::thread([this] { run(); });
}

WatchThread::~WatchThread()
{
    stop();
}

void WatchThread::stop()
{
    stopping_.store(true, std::memory_order_seq_cst);
    events_.wake_all();
    if (thread_.joinable()) {
        thread_.join();
    }
}

void WatchThread::wake_up() noexcept
{
    if (asleep_.exchange(false, std::memory_order_seq_cst)) {
        events_.wake_all();
    }
}

void WatchThread::run()
{
    while (!stopping_.load(std::memory_order_seq_cst)) {
        std::uint32_t const epoch = events_.epoch();
        std::int64_t const pause = look_();
        if (stopping_.load(std::memory_order_seq_cst)) {
            return;
        }
        if (pause > 0) {
            events_.sleep_for(epoch, pause);
            continue;
        }
        // A worker marks itself as running and then reads `asleep_`. Using the opposite order here
        // ensures that no wake-up is lost.
        asleep_.store(true, std::memory_order_seq_cst);
        if (look_() == 0) {
            events_.sleep(epoch);
        }
        asleep_.store(false, std::memory_order_seq_cst);
    }
}

AlarmThread::AlarmThread(std::function<std::int64_t()> elapsed_nanoseconds,
                         std::function<void()> fire)
    : elapsed_nanoseconds_(std::move(elapsed_nanoseconds)), fire_(std::move(fire)), due_(never)
{
    thread_ = std::thread([this] { run(); });
}

AlarmThread::~AlarmThread()
{
    stop();
}

void AlarmThread::stop()
{
    {
        std::lock_guard guard(mutex_);
        stopping_ = true;
    }
    changed_.notify_one();
    if (thread_.joinable()) {
        thread_.join();
    }
}

void AlarmThread::set(std::int64_t due_milliseconds) noexcept
{
    {
        std::lock_guard guard(mutex_);
        if (due_milliseconds >= due_) {
            return;
        }
        due_ = due_milliseconds;
    }
    changed_.notify_one();
}

void AlarmThread::run()
{
    std::unique_lock lock(mutex_);
    while (!stopping_) {
        if (due_ == never) {
            changed_.wait(lock);
            continue;
        }
        std::int64_t const remaining = due_ * 1'000'000 - elapsed_nanoseconds_();
        if (remaining > 0) {
            changed_.wait_for(lock, std::chrono::nanoseconds(remaining));
            continue;
        }
        due_ = never;
        lock.unlock();
        fire_();
        lock.lock();
    }
}

} // namespace janus::detail
