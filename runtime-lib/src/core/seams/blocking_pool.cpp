#include "seams/blocking_pool.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>

#include "platform/stack_sample.hpp"
#include "seams/thread_stack.hpp"

namespace janus::detail {

namespace {

class BlockingPool {
public:
    void run(std::function<void()> work)
    {
        std::lock_guard const guard(mutex_);
        queue_.push_back(std::move(work));
        if (idle_ < static_cast<int>(queue_.size()) && threads_ < max_blocking_threads) {
            ++threads_;
            ::pthread_detach(start_program_thread([this] { loop(); }));
        }
        wakes_.notify_one();
    }

private:
    void loop()
    {
        // A thread that a stuck turn has started inherits its low priority, and so must not stay.
        bool const stays = !platform::has_lowered_priority();
        std::unique_lock lock(mutex_);
        while (stays || !queue_.empty()) {
            ++idle_;
            wakes_.wait(lock, [this] { return !queue_.empty(); });
            --idle_;
            std::function<void()> work = std::move(queue_.front());
            queue_.pop_front();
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
    int threads_ = 0;
    int idle_ = 0;
};

} // namespace

void run_on_blocking_pool(std::function<void()> work)
{
    // The pool is never destroyed, because a thread may be reading standard input at exit.
    static BlockingPool* const threads = new BlockingPool;
    threads->run(std::move(work));
}

} // namespace janus::detail
