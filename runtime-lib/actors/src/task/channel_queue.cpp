#include <janus/detail/task/channel_queue.hpp>

#include <fmt/format.h>

#include <janus/channel.hpp>
#include <janus/values/channel_error.hpp>
#include <janus/values/panic.hpp>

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

} // namespace detail

} // namespace janus
