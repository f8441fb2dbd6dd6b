// Up to `max_blocking_threads` threads start as soon as there is work for them. Beyond that number
// a new thread is a spare, which takes work only after the pool has stalled. Only one spare at a
// time waits for a stall.
#include "seams/blocking_pool.hpp"

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <exception>
#include <mutex>
#include <thread>
#include <utility>

#include <pthread.h>

#include "platform/platform.hpp"
#include "seams/thread_stack.hpp"

namespace janus::detail {

namespace {

// The pool is stalled if work waits and none has started for this long.
constexpr std::chrono::milliseconds pool_stall_time(500);

class BlockingPool {
public:
    void run(std::function<void()> work)
    {
        std::lock_guard const guard(mutex_);
        start_thread_for(queue_.size() + 1);
        queue_.push_back(std::move(work));
        wakes_.notify_one();
    }

private:
    // Starts a thread if too few are idle. Throws only if the pool has no thread at all.
    void start_thread_for(std::size_t queued)
    {
        bool const is_spare = threads_ >= max_blocking_threads;
        if (idle_ >= queued || (is_spare && has_waiting_spare_)) {
            return;
        }
        try {
            ::pthread_detach(start_program_thread([this, is_spare] { run_thread(is_spare); }));
        } catch (std::exception const&) {
            if (threads_ == 0) {
                throw;
            }
            return;
        }
        if (is_spare) {
            has_waiting_spare_ = true;
        } else {
            ++threads_;
        }
    }

    // Returns false if the queue has drained instead.
    bool wait_for_stall(std::unique_lock<std::mutex>& lock)
    {
        std::uint64_t started_before = 0;
        do {
            started_before = started_;
            lock.unlock();
            std::this_thread::sleep_for(pool_stall_time);
            lock.lock();
        } while (!queue_.empty() && started_ != started_before);
        has_waiting_spare_ = false;
        return !queue_.empty();
    }

    void run_thread(bool is_spare)
    {
        // A thread that a stuck turn has started inherits its low priority, and so must not stay.
        bool const stays = !platform::has_lowered_priority();
        std::unique_lock lock(mutex_);
        if (is_spare) {
            if (!wait_for_stall(lock)) {
                return;
            }
            ++threads_;
        }
        // When the queue is empty, a thread beyond the limit ends, unless no other thread is idle.
        auto const is_needed = [this] { return threads_ <= max_blocking_threads || idle_ == 0; };
        while (!queue_.empty() || (stays && is_needed())) {
            ++idle_;
            wakes_.wait(lock, [this] { return !queue_.empty(); });
            --idle_;
            // The newest work is the least likely to be like the work that has stalled the pool.
            bool const takes_newest = is_spare && threads_ > max_blocking_threads;
            auto const next = takes_newest ? queue_.end() - 1 : queue_.begin();
            std::function<void()> work = std::move(*next);
            queue_.erase(next);
            ++started_;
            // This work may stall the pool too, so a spare must watch the rest of the queue.
            if (threads_ >= max_blocking_threads) {
                start_thread_for(queue_.size());
            }
            lock.unlock();
            work();
            work = nullptr;
            lock.lock();
        }
        --threads_;
    }

    std::mutex mutex_;
    std::condition_variable wakes_;
    std::deque<std::function<void()>> queue_;
    int threads_ = 0; // without a spare that still waits for a stall
    std::size_t idle_ = 0;
    std::uint64_t started_ = 0;
    bool has_waiting_spare_ = false;
};

} // namespace

void run_on_blocking_pool(std::function<void()> work)
{
    // The pool is never destroyed, because a thread may be reading standard input at exit.
    static BlockingPool* threads = [] {
        // A forked child has none of the pool's threads, and may start a system of its own.
        ::pthread_atfork(nullptr, nullptr, [] { threads = new BlockingPool; });
        return new BlockingPool;
    }();
    threads->run(std::move(work));
}

} // namespace janus::detail
