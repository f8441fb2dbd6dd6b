// The queue of a channel, and the operations that wait on one channel or `select` among several.

#include <functional>

#include <fmt/format.h>

#include <janus/channel.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/task/channel_queue.hpp>
#include <janus/mailbox.hpp>
#include <janus/select.hpp>
#include <janus/values/errors/channel_error.hpp>
#include <janus/values/panic.hpp>

#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"
#include "scheduler/worker.hpp"

namespace janus {

void channel_closed(std::source_location where)
{
    panic("P005", "ChannelClosed", where);
}

namespace detail {

void check_capacity(std::int64_t capacity, std::source_location where)
{
    if (capacity < 0) {
        panic("P002", fmt::format("a channel cannot hold {} values", capacity), where);
    }
}

// -- the queue

void ChannelQueue::link(ChannelOperation& operation) noexcept
{
    List& list = operation.sends ? senders_ : receivers_;
    operation.linked = true;
    operation.next = nullptr;
    operation.previous = list.last;
    (list.last != nullptr ? list.last->next : list.first) = &operation;
    list.last = &operation;
}

void ChannelQueue::unlink(ChannelOperation& operation) noexcept
{
    if (!operation.linked) {
        return;
    }
    List& list = operation.sends ? senders_ : receivers_;
    (operation.previous != nullptr ? operation.previous->next : list.first) = operation.next;
    (operation.next != nullptr ? operation.next->previous : list.last) = operation.previous;
    operation.linked = false;
}

// Claims the first waiting operation that is still undecided. The caller must complete it.
ChannelOperation* ChannelQueue::claim_partner(List& list) noexcept
{
    for (ChannelOperation* one = list.first; one != nullptr; one = one->next) {
        if (one->selection->claim(one->index)) {
            return one;
        }
    }
    return nullptr;
}

// Wakes the owner of a completed operation, which must not be touched afterwards.
void ChannelQueue::settle(ChannelOperation& operation) noexcept
{
    unlink(operation);
    Cell& cell = *operation.selection->cell_;
    operation.selection->settled_.store(true, std::memory_order_release);
    wake(cell);
}

bool ChannelQueue::attempt_locked(bool sends, void* slot)
{
    // Count the operation as a message. Otherwise tasks that only pass values would look CPU-bound
    // and be spread over the cores.
    if (Worker* const worker = this_thread().worker) {
        worker->count_messages(1);
    }
    if (sends) {
        if (closed_) {
            return false;
        }
        if (ChannelOperation* const receiver = claim_partner(receivers_)) {
            hand_over(slot, receiver->slot);
            settle(*receiver);
            return true;
        }
        if (buffered_ < capacity_) {
            push(slot);
            ++buffered_;
            return true;
        }
        return false;
    }
    if (buffered_ > 0) {
        pop(slot);
        --buffered_;
        if (ChannelOperation* const sender = claim_partner(senders_)) {
            push(sender->slot);
            ++buffered_;
            settle(*sender);
        }
        return true;
    }
    if (ChannelOperation* const sender = claim_partner(senders_)) {
        hand_over(sender->slot, slot);
        settle(*sender);
        return true;
    }
    return false;
}

[[gnu::flatten]] bool ChannelQueue::attempt(ChannelOperation& operation)
{
    LockGuard guard(lock_);
    return attempt_locked(operation.sends, operation.slot);
}

void ChannelQueue::close_waiting(List& list) noexcept
{
    while (ChannelOperation* const one = list.first) {
        unlink(*one);
        Selection& selection = *one->selection;
        bool const last = selection.open_.fetch_sub(1, std::memory_order_acq_rel) == 1;
        if (last && selection.closed_ends_ && selection.claim(Selection::all_closed)) {
            Cell& cell = *selection.cell_;
            selection.settled_.store(true, std::memory_order_release);
            wake(cell);
        }
    }
}

void ChannelQueue::close() noexcept
{
    LockGuard guard(lock_);
    if (closed_) {
        return;
    }
    closed_ = true;
    close_waiting(receivers_);
    close_waiting(senders_);
}

bool ChannelQueue::is_closed() const noexcept
{
    LockGuard guard(lock_);
    return closed_;
}

std::int64_t ChannelQueue::length() const noexcept
{
    LockGuard guard(lock_);
    return buffered_;
}

// -- one operation

OneOperation::Wait::Wait(ChannelShare const& on, bool sends, void* slot, std::source_location at)
    : Waiter{.ready = &is_ready, .cancellable = true, .waits_for = WaitsFor::others}, channel(on),
      operation(*on, sends, slot), where(at)
{}

[[gnu::flatten]] void OneOperation::begin(ChannelShare const& channel, bool sends, void* slot,
                                          std::source_location where)
{
    Cell& cell = this_thread().cell != nullptr ? *this_thread().cell : current_cell();
    bool const can_continue = may_continue(cell);
    if (!can_continue && must_cancel(cell)) {
        wait_.emplace(channel, sends, slot, where);
        return;
    }
    ChannelQueue& queue = *channel;
    LockGuard const guard(queue.lock_);
    bool const is_done = queue.attempt_locked(sends, slot);
    if (is_done && can_continue) {
        return;
    }
    Selection& selection = wait_.emplace(channel, sends, slot, where).selection;
    if (is_done || queue.closed_) {
        selection.decide(is_done ? 0 : Selection::all_closed);
        return;
    }
    selection.cell_ = &cell;
    selection.closed_ends_ = selection.enlisted_ = true;
    selection.open_.store(1, std::memory_order_relaxed);
    wait_->operation.selection = &selection;
    queue.link(wait_->operation);
}

bool OneOperation::is_ready(Waiter const& waiter) noexcept
{
    return static_cast<Wait const&>(waiter).selection.is_settled();
}

int OneOperation::end_wait() noexcept
{
    // The thread that settled the operation has already removed it from its queue.
    Selection& selection = wait_->selection;
    int const outcome = selection.is_settled() ? selection.outcome()
                                               : selection.withdraw(std::array{&wait_->operation});
    wait_.reset();
    return outcome;
}

bool OneOperation::finish_wait()
{
    std::source_location const where = wait_->where;
    int const outcome = end_wait();
    if (outcome == Selection::undecided) {
        throw Cancelled(where);
    }
    return outcome >= 0;
}

// -- select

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
        selection.begin(cell, operations_, /*waits=*/false, /*closed_ends=*/false);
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
