#include "task/completion.hpp"

namespace janus::detail {

// Lists the calling actor as a waiter, until its coroutine continues or is destroyed.
class CompletionSignal::Registration {
public:
    explicit Registration(CompletionSignal& signal) : signal_(signal)
    {
        LockGuard const guard(signal_.lock_);
        signal_.waiters_.push_back(&cell_);
    }
    Registration(Registration const&) = delete;
    Registration& operator=(Registration const&) = delete;
    ~Registration()
    {
        LockGuard const guard(signal_.lock_);
        signal_.waiters_.erase(std::ranges::find(signal_.waiters_, &cell_));
    }

private:
    CompletionSignal& signal_;
    Cell& cell_ = current_cell();
};

void CompletionSignal::finish()
{
    {
        // The lock keeps a waiter, and therefore its node, from ending while it is being woken.
        LockGuard const guard(lock_);
        is_done_.store(true, std::memory_order_release);
        for (Cell* const waiter : waiters_) {
            wake(*waiter);
        }
    }
    if (notify_) {
        notify_();
    }
}

Task<bool> CompletionSignal::wait(std::shared_ptr<CompletionSignal> signal, Deadline deadline,
                                  WaitsFor what)
{
    Registration const registration(*signal);
    auto waiting = until([&] { return signal->is_done(); }, deadline, what);
    bool const has_arrived = co_await waiting;
    co_return has_arrived;
}

} // namespace janus::detail
