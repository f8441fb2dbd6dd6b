#include "actor/lazy_backtraces.hpp"

#include <deque>
#include <memory>
#include <utility>

#include "actor/backtrace.hpp"
#include "seams/lock.hpp"
#include "seams/work_thread.hpp"

namespace janus::detail {

namespace {

class LazyBacktraces {
public:
    struct Entry {
        Log* log;
        std::string heading;
        std::vector<void*> addresses;
    };

    void add(Entry entry)
    {
        LockGuard const guard(lock_);
        if (waiting_.size() >= max_waiting) {
            return;
        }
        waiting_.push_back(std::move(entry));
        if (thread_ == nullptr) {
            thread_ = std::make_unique<WorkThread>([this] { return write_next(); });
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
    // In a storm of crashes, the first backtraces are enough to find the cause.
    static constexpr std::size_t max_waiting = 100;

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
        std::string const functions = backtrace_text(entry.addresses);
        if (!functions.empty()) {
            entry.log->write(LogLevel::error, entry.heading + functions);
        }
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
    lazy_backtraces().add({&log, std::move(heading), std::move(addresses)});
}

void finish_backtraces()
{
    lazy_backtraces().finish();
}

} // namespace janus::detail
