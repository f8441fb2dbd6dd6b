#pragma once
// HashQueue limits how many hashes run and wait, so that a flood of passwords takes a bounded
// amount of memory and leaves cores for the workers. Any thread may use it.

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>

#include "seams/lock.hpp"
#include "task/shared_budget.hpp"

namespace janus::detail {

class HashQueue {
public:
    using Job = std::function<void()>;
    /// Bounds the memory of the queue when hashes are fast.
    static constexpr std::size_t max_waiting_per_thread = 64;
    /// The queue holds only about as many jobs as can start within this time. If jobs waited for
    /// longer than an `ask` does, callers that retry would keep the queue full, and none of them
    /// would ever get its result.
    static constexpr std::int64_t max_wait_ns = 2'000'000'000;

    /// `start_thread` runs a function on another thread. The queue must outlive those functions.
    /// `now` returns a steady time in nanoseconds.
    HashQueue(std::size_t max_threads, std::function<void(Job)> start_thread,
              std::function<std::int64_t()> now)
        : max_threads_(max_threads), start_thread_(std::move(start_thread)), now_(std::move(now))
    {}

    /// Queues a job, which must not throw, or returns false if the queue is full. The job is
    /// skipped if its owner releases it before its turn. A full queue drops a job of a client that
    /// has more jobs than `client`, and calls the `on_dropped` of that job.
    bool try_add(std::weak_ptr<Job> job, ClientId client, std::function<void()> on_dropped)
    {
        LockGuard const guard(lock_);
        waiting_.remove_if(
            [](Waiting const& one) { return one.job.expired() || one.share.is_evicted(); });
        Waiting& added = waiting_.emplace_back(std::move(job), budget_, client);
        if (!added.share.try_resize(1, max_waiting(), 0).is_granted) {
            waiting_.pop_back();
            return false;
        }
        added.share.allow_eviction(std::move(on_dropped), nullptr);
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
        return true;
    }

private:
    struct Waiting {
        Waiting(std::weak_ptr<Job> waiting_job, std::shared_ptr<SharedBudget> budget,
                ClientId client)
            : job(std::move(waiting_job)), share(std::move(budget), client)
        {}

        std::weak_ptr<Job> job;
        SharedBudget::Share share;
    };

    std::size_t max_waiting() const
    {
        auto const jobs_in_time =
            static_cast<std::size_t>(max_wait_ns / std::max<std::int64_t>(last_job_ns_, 1));
        return max_threads_ * std::min(max_waiting_per_thread, jobs_in_time + 1);
    }

    std::shared_ptr<Job> take_or_retire()
    {
        LockGuard const guard(lock_);
        std::shared_ptr<Job> job;
        for (; !job && !waiting_.empty(); waiting_.pop_front()) {
            job = waiting_.front().share.is_evicted() ? nullptr : waiting_.front().job.lock();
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
    std::shared_ptr<SharedBudget> const budget_ = std::make_shared<SharedBudget>();
    std::list<Waiting> waiting_;
    std::size_t threads_ = 0;
};

} // namespace janus::detail
