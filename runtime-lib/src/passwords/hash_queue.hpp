#pragma once
// HashQueue limits how many hashes run and wait, so that a flood of passwords takes a bounded
// amount of memory and leaves cores for the workers. Any thread may use it.

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>

#include "seams/lock.hpp"

namespace janus::detail {

class HashQueue {
public:
    using Job = std::function<void()>;
    static constexpr std::size_t max_waiting_per_thread = 64;
    /// If jobs waited for longer than an `ask` does, callers that retry would keep the queue full,
    /// and none of them would ever get its result.
    static constexpr std::int64_t max_wait_ns = 2'000'000'000;

    /// `start_thread` runs a function on another thread. The queue must outlive those functions.
    /// `now` returns a steady time in nanoseconds.
    HashQueue(std::size_t max_threads, std::function<void(Job)> start_thread,
              std::function<std::int64_t()> now)
        : max_threads_(max_threads), start_thread_(std::move(start_thread)), now_(std::move(now))
    {}

    /// Queues a job, which must not throw, or returns false if the queue is full. The job is
    /// skipped if its owner releases it before its turn.
    bool try_add(std::weak_ptr<Job> job)
    {
        LockGuard const guard(lock_);
        std::erase_if(waiting_, [](auto const& one) { return one.expired(); });
        std::size_t const ahead = waiting_.size() / max_threads_;
        if (ahead >= max_waiting_per_thread ||
            static_cast<std::int64_t>(ahead) * last_job_ns_ > max_wait_ns) {
            return false;
        }
        if (threads_ < max_threads_) {
            start_thread_([this] {
                while (std::shared_ptr<Job> const next = take_or_retire()) {
                    std::int64_t const start = now_();
                    (*next)();
                    last_job_ns_ = now_() - start;
                }
            });
            ++threads_;
        }
        waiting_.push_back(std::move(job));
        return true;
    }

private:
    std::shared_ptr<Job> take_or_retire()
    {
        LockGuard const guard(lock_);
        std::shared_ptr<Job> job;
        for (; !job && !waiting_.empty(); waiting_.pop_front()) {
            job = waiting_.front().lock();
        }
        if (!job) {
            --threads_;
        }
        return job;
    }

    std::size_t const max_threads_;
    std::function<void(Job)> const start_thread_;
    std::function<std::int64_t()> const now_;
    std::atomic<std::int64_t> last_job_ns_{0};
    Lock lock_;
    std::deque<std::weak_ptr<Job>> waiting_;
    std::size_t threads_ = 0;
};

} // namespace janus::detail
