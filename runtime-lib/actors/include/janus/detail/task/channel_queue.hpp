#pragma once
// ChannelQueue is the untyped part of a channel: its waiting senders and receivers, and whether it
// is closed. A Selection waits for the first of several operations, and a plain send or receive is
// a selection of one. A thread must claim a selection before completing one of its operations, so
// only one operation completes. Any thread may use these classes.

#include <atomic>
#include <cstdint>
#include <span>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/values/memory/intrusive_ptr.hpp>

namespace janus::detail {

class ChannelQueue;
class Selection;

// One send or receive. It lives in a coroutine's frame while it waits in a queue.
struct ChannelOperation {
    ChannelOperation(ChannelQueue& on, bool is_send, void* content)
        : queue(&on), slot(content), sends(is_send)
    {}
    ChannelOperation(ChannelOperation const&) = delete;
    ChannelOperation& operator=(ChannelOperation const&) = delete;

    ChannelQueue* queue;
    void* slot; // a T to send, or a std::optional<T> to receive into
    int index = 0;
    bool sends;
    // Whether the operation is in the queue's wait list. The members below are valid only then. All
    // are guarded by the queue's lock.
    bool linked = false;
    Selection* selection;
    ChannelOperation* previous;
    ChannelOperation* next;
};

// Decides which of the operations of one wait completes. Its owner is the waiting coroutine.
class Selection {
public:
    // The outcomes other than the index of an operation.
    static constexpr int undecided = -1;
    static constexpr int timed_out = -2;
    static constexpr int none_ready = -3;
    static constexpr int all_closed = -4;

    Selection() = default;
    Selection(Selection const&) = delete;
    Selection& operator=(Selection const&) = delete;

    // Completes one ready operation, chosen fairly. If none is ready and `waits` is set, the
    // operations stay in their queues until `withdraw`. With `closed_ends`, the outcome becomes
    // `all_closed` once every channel is closed.
    void begin(Cell& cell, std::span<ChannelOperation* const> operations, bool waits,
               bool closed_ends);
    // Removes the operations from their queues and returns the outcome. No other thread touches the
    // selection afterwards.
    int withdraw(std::span<ChannelOperation* const> operations) noexcept
    {
        if (enlisted_) {
            unlink(operations);
        }
        return outcome();
    }
    bool is_settled() const noexcept { return settled_.load(std::memory_order_acquire); }
    int outcome() const noexcept { return outcome_.load(std::memory_order_acquire); }
    // Lets the owner set the outcome, unless another thread has already claimed the selection.
    void decide(int outcome) noexcept
    {
        if (!is_settled() && claim(outcome)) {
            settled_.store(true, std::memory_order_release);
        }
    }

private:
    friend class ChannelQueue;
    friend class OneOperation;

    void unlink(std::span<ChannelOperation* const> operations) noexcept;
    bool claim(int outcome) noexcept
    {
        if (!is_contested_) {
            outcome_.store(outcome, std::memory_order_relaxed);
            return true;
        }
        int expected = undecided;
        return outcome_.compare_exchange_strong(expected, outcome, std::memory_order_acq_rel,
                                                std::memory_order_relaxed);
    }

    std::atomic<int> outcome_{undecided};
    std::atomic<bool> settled_{false};
    std::atomic<int> open_{0}; // operations whose channel is not closed
    Cell* cell_ = nullptr;
    bool closed_ends_ = false;
    bool enlisted_ = false;
    bool is_contested_ = false; // threads that hold different locks may claim it
};

// Holds the wait lists and counts the buffered values. ChannelOf<T> holds the values themselves.
class ChannelQueue : public RefCounted {
public:
    explicit ChannelQueue(std::int64_t capacity) : capacity_(capacity) {}

    void close() noexcept;
    bool is_closed() const noexcept;
    std::int64_t length() const noexcept;
    std::int64_t capacity() const noexcept { return capacity_; }
    // Performs the operation if that is possible without waiting, and returns whether it did.
    bool attempt(ChannelOperation& operation);

protected:
    // These run under the lock. `from` and `into` are the `slot` of a send and of a receive.
    virtual void push(void* from) = 0;
    virtual void pop(void* into) = 0;
    virtual void hand_over(void* from, void* into) = 0;

private:
    friend class OneOperation;
    friend class Selection;

    struct List {
        ChannelOperation* first = nullptr;
        ChannelOperation* last = nullptr;
    };

    bool attempt_locked(bool sends, void* slot);
    ChannelOperation* claim_partner(List& list) noexcept;
    void settle(ChannelOperation& operation) noexcept;
    void link(ChannelOperation& operation) noexcept;
    void unlink(ChannelOperation& operation) noexcept;
    void close_waiting(List& list) noexcept;

    mutable SpinLock lock_;
    std::int64_t const capacity_;
    std::int64_t buffered_ = 0;
    bool closed_ = false;
    List senders_;
    List receivers_;
};

using ChannelShare = IntrusivePtr<ChannelQueue>;

} // namespace janus::detail
