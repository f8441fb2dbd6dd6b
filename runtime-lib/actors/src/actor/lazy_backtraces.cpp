#include "actor/lazy_backtraces.hpp"

#include <deque>
#include <memory>
#include <system_error>
#include <utility>

#include "actor/backtrace.hpp"
#include "seams/lock.hpp"
#include "seams/work_thread.hpp"

namespace janus::detail {

namespace {

class LazyBacktraces {
public:
    using Entry = std::function<void()>;

    void add(Entry entry, std::size_t max_waiting)
    {
        LockGuard const guard(lock_);
        if (waiting_.size() >= max_waiting) {
            return;
        }
        waiting_.push_back(std::move(entry));
        if (thread_ == nullptr) {
            try {
                thread_ = std::make_unique<WorkThread>([this] { return write_next(); });
            } catch (std::system_error const&) {
                waiting_.clear(); // a report is not worth ending a process that is out of threads
            }
        } else {
            thread_->notify();
        }
    }

    void finish()
    {
        std::unique_ptr<WorkThread> ending; // joins the thread after the lock is released
        LockGuard const guard(lock_);
        ending = std::move(thread_);
    }

private:
    bool write_next()
    {
        Entry entry;
        {
            LockGuard const guard(lock_);
            if (waiting_.empty()) {
                return false;
            }
            entry = std::move(waiting_.front());
            waiting_.pop_front();
        }
        entry();
        return true;
    }

    Lock lock_;
    std::deque<Entry> waiting_;
    std::unique_ptr<WorkThread> thread_; // started for the first backtrace
};

LazyBacktraces& lazy_backtraces()
{
    // The object is never destroyed. `finish_backtraces` stops its thread instead.
    static LazyBacktraces* const all = new LazyBacktraces;
    return *all;
}

} // namespace

void write_backtrace_soon(Log& log, std::string heading, std::vector<void*> addresses)
{
    // In a storm of crashes, the first backtraces are enough to find the cause.
    constexpr std::size_t max_waiting = 100;
    auto write = [&log, first_line = std::move(heading), stack = std::move(addresses)] {
        std::string const functions = backtrace_text(stack);
        if (!functions.empty()) {
            log.write(LogLevel::error, first_line + functions);
        }
    };
    lazy_backtraces().add(std::move(write), max_waiting);
}

void run_on_backtrace_thread(std::function<void()> work)
{
    lazy_backtraces().add(std::move(work), SIZE_MAX);
}

void finish_backtraces()
{
    lazy_backtraces().finish();
}

} // namespace janus::detail
