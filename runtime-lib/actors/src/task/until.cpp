// Wakes the actors that wait for a Completion, and implements the wait for a grain's commits.

#include "task/until.hpp"

#include "actor/activation.hpp"
#include "actor/cold_state.hpp"

namespace janus::detail {

// Lists the calling actor as a waiter, until its coroutine continues or is destroyed.
class CompletionSignal::Registration {
public:
    explicit Registration(CompletionSignal& signal) : signal_(signal)
    {
        LockGuard const guard(signal_.lock_);
        place_ = signal_.waiters_.insert(signal_.waiters_.end(), &current_cell());
    }
    Registration(Registration const&) = delete;
    Registration& operator=(Registration const&) = delete;
    ~Registration()
    {
        LockGuard const guard(signal_.lock_);
        signal_.waiters_.erase(place_);
    }

private:
    CompletionSignal& signal_;
    std::list<Cell*>::iterator place_;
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

void mark_earlier_commits(Cell& cell)
{
    if (cell.cold_state != nullptr && cell.cold_state->task_effects != nullptr) {
        cell.cold_state->task_effects->mark_earlier_commits(cell);
    }
}

EarlierCommits state_of_earlier_commits(Cell const& cell) noexcept
{
    ColdState const* const cold_state = cell.cold_state;
    if (cold_state != nullptr && cold_state->task_effects != nullptr) {
        return cold_state->task_effects->earlier_commits();
    }
    // A grain whose commit fails is ended by its turn.
    bool const is_pending = cold_state != nullptr && cold_state->grain != nullptr &&
                            cold_state->grain->has_unstored_turns();
    return is_pending ? EarlierCommits::pending : EarlierCommits::stored;
}

Task<> wait_for_earlier_commits(WaitsFor what)
{
    Cell& cell = current_cell();
    mark_earlier_commits(cell);
    auto storing =
        until([&cell] { return state_of_earlier_commits(cell) != EarlierCommits::pending; },
              no_deadline, what);
    co_await storing;
    if (state_of_earlier_commits(cell) == EarlierCommits::failed) {
        throw Cancelled();
    }
}

} // namespace janus::detail
