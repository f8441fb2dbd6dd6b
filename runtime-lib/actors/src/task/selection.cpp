#include <functional>

#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/task/channel_queue.hpp>
#include <janus/mailbox.hpp>
#include <janus/select.hpp>

#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"

namespace janus {

namespace detail {

namespace {

// Locks each queue once, in address order, so that two selections cannot deadlock.
class AllLocked {
public:
    using LockOf = SpinLock& (*)(ChannelQueue&);

    AllLocked(std::span<ChannelOperation* const> operations, LockOf lock_of)
        : operations_(operations), lock_of_(lock_of)
    {
        for (ChannelQueue* queue = after(nullptr); queue != nullptr; queue = after(queue)) {
            lock_of_(*queue).lock();
        }
    }
    AllLocked(AllLocked const&) = delete;
    AllLocked& operator=(AllLocked const&) = delete;
    ~AllLocked()
    {
        for (ChannelQueue* queue = after(nullptr); queue != nullptr; queue = after(queue)) {
            lock_of_(*queue).unlock();
        }
    }

private:
    // Returns the queue with the next higher address. A linear search is enough, because each case
    // is written out in the program.
    ChannelQueue* after(ChannelQueue const* last) const noexcept
    {
        ChannelQueue* next = nullptr;
        for (ChannelOperation const* operation : operations_) {
            if (std::less{}(last, operation->queue) &&
                (next == nullptr || std::less{}(operation->queue, next))) {
                next = operation->queue;
            }
        }
        return next;
    }

    std::span<ChannelOperation* const> operations_;
    LockOf lock_of_;
};

std::size_t pick_start_index(Cell& cell, std::size_t count) noexcept
{
    if (count < 2) {
        return 0;
    }
    Worker* const worker = this_thread().worker;
    if (worker == nullptr) {
        return (cell.runtime->random().next() >> 32) * count >> 32;
    }
    // Step by the golden ratio (a Weyl sequence). Every n-th element is also evenly distributed, so
    // the choice is fair for each select on this worker. Unlike with random numbers, the CPU can
    // predict the resulting branches.
    std::uint64_t& dice = worker->dice;
    dice = (dice != 0 ? dice : cell.runtime->random().next()) + 0x9E3779B97F4A7C15U;
    return (dice >> 32) * count >> 32;
}

} // namespace

void Selection::begin(Cell& cell, std::span<ChannelOperation* const> operations, bool waits,
                      bool closed_ends)
{
    if (operations.empty()) {
        return;
    }
    cell_ = &cell;
    closed_ends_ = closed_ends;
    AllLocked const locked(operations,
                           [](ChannelQueue& queue) -> SpinLock& { return queue.lock_; });
    std::size_t const count = operations.size();
    std::size_t const first = pick_start_index(cell, count);
    int open = 0;
    for (std::size_t i = 0; i < count; ++i) {
        ChannelOperation& operation = *operations[(first + i) % count];
        operation.selection = this;
        if (operation.queue->attempt_locked(operation.sends, operation.slot)) {
            decide(operation.index);
            return;
        }
        open += operation.queue->closed_ ? 0 : 1;
    }
    if (open == 0 && closed_ends) {
        decide(all_closed);
        return;
    }
    if (!waits) {
        return;
    }
    enlisted_ = is_contested_ = true;
    open_.store(open, std::memory_order_release);
    for (ChannelOperation* const operation : operations) {
        if (!operation->queue->closed_) {
            operation->queue->link(*operation);
        }
    }
}

void Selection::unlink(std::span<ChannelOperation* const> operations) noexcept
{
    enlisted_ = false;
    for (ChannelOperation* const operation : operations) {
        LockGuard guard(operation->queue->lock_);
        operation->queue->unlink(*operation);
    }
}

} // namespace detail

Selecting::Wait::Wait()
    : Waiter{.ready = &is_ready, .cancellable = true, .waits_for = detail::WaitsFor::others}
{}

[[gnu::flatten]] bool Selecting::await_ready()
{
    detail::Cell& cell = detail::current_cell();
    if (!detail::may_continue(cell)) {
        return false;
    }
    // Finding a ready case needs only one lock at a time. Proving that none is ready needs all
    // locks.
    std::size_t at = detail::pick_start_index(cell, operations_.size());
    for (std::size_t left = operations_.size(); left > 0; --left) {
        if (operations_[at]->queue->attempt(*operations_[at])) {
            chosen_ = static_cast<int>(at);
            return true;
        }
        at = at + 1 == operations_.size() ? 0 : at + 1;
    }
    if (has_default_) {
        detail::Selection selection;
        selection.begin(cell, operations_, false, false);
        selection.decide(none_ready);
        chosen_ = selection.outcome();
    }
    return has_default_;
}

void Selecting::await_suspend(std::coroutine_handle<> caller)
{
    detail::Cell& cell = detail::current_cell();
    Wait& wait = wait_.emplace();
    if (!detail::must_cancel(cell)) {
        wait.selection.begin(cell, operations_, !has_default_, closed_ends());
        if (has_default_) {
            wait.selection.decide(none_ready);
        } else if (timeout_) {
            detail::arm(wait.timer, cell, detail::due_after(cell, *timeout_));
        }
    }
    detail::suspend(cell, caller, wait);
}

int Selecting::end_wait() noexcept
{
    int const outcome = wait_->selection.withdraw(operations_);
    wait_.reset();
    return outcome;
}

int Selecting::finish_wait()
{
    if (wait_->timer.fired.load(std::memory_order_acquire)) {
        wait_->selection.decide(timed_out);
    }
    int const outcome = end_wait();
    if (outcome == detail::Selection::undecided) {
        throw Cancelled(where_);
    }
    return outcome;
}

bool Selecting::is_ready(detail::Waiter const& waiter) noexcept
{
    auto const& wait = static_cast<Wait const&>(waiter);
    return wait.selection.is_settled() || wait.timer.fired.load(std::memory_order_acquire);
}

} // namespace janus
