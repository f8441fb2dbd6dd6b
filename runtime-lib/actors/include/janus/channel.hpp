#pragma once
// Channel, a bounded queue between tasks and actors, and the awaitables of its operations.

#include <coroutine>
#include <cstdint>
#include <deque>
#include <optional>
#include <source_location>
#include <utility>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/task/channel_queue.hpp>
#include <janus/option.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/values/errors/channel_error.hpp>
#include <janus/values/unit.hpp>

namespace janus {

namespace detail {

// Panics if the capacity is negative.
void check_capacity(std::int64_t capacity, std::source_location where);

// Adds the buffer for values of type `T` to the untyped queue.
template <class T> class ChannelOf final : public ChannelQueue {
public:
    using ChannelQueue::ChannelQueue;

private:
    void push(void* from) override { buffer_.push_back(std::move(*static_cast<T*>(from))); }
    void pop(void* into) override
    {
        static_cast<std::optional<T>*>(into)->emplace(std::move(buffer_.front()));
        buffer_.pop_front();
    }
    void hand_over(void* from, void* into) override
    {
        static_cast<std::optional<T>*>(into)->emplace(std::move(*static_cast<T*>(from)));
    }

    std::deque<T> buffer_;
};

// The untyped part of a single send or receive. The operation starts when it is constructed.
class OneOperation : OwnAwaiter {
public:
    OneOperation(OneOperation const&) = delete;
    OneOperation& operator=(OneOperation const&) = delete;

    bool await_ready() const noexcept { return !wait_; }
    void await_suspend(std::coroutine_handle<> caller) { suspend(current_cell(), caller, *wait_); }

protected:
    OneOperation() noexcept {}
    ~OneOperation() = default;

    void begin(ChannelShare const& channel, bool sends, void* slot, std::source_location where);
    // Leaves the channel's wait list. Call it before the value in the slot is destroyed.
    void withdraw() noexcept
    {
        if (wait_) {
            end_wait();
        }
    }
    // Ends the operation. Returns false if the channel is closed.
    bool finish() { return !wait_ || finish_wait(); }

private:
    // The state of a blocked operation. Most operations complete at once and never create it.
    struct Wait : Waiter {
        Wait(ChannelShare const& on, bool sends, void* slot, std::source_location at);

        ChannelShare channel;
        ChannelOperation operation;
        Selection selection;
        std::source_location where;
    };

    static bool is_ready(Waiter const& waiter) noexcept;
    int end_wait() noexcept;
    bool finish_wait();

    std::optional<Wait> wait_;
};

} // namespace detail

/// The awaitable that `Channel::recv` returns.
template <class T> class [[nodiscard]] Receiving : public detail::OneOperation {
public:
    /// Starts to receive from the channel.
    Receiving(detail::ChannelShare const& channel, std::source_location where)
    {
        begin(channel, /*sends=*/false, &value_, where);
    }
    ~Receiving() { withdraw(); }
    /// Returns the value, or `ChannelClosed`. Throws `Cancelled` if the task was cancelled.
    Result<T, ChannelError> await_resume()
    {
        if (finish()) {
            return *std::move(value_);
        }
        return ChannelError{ChannelError::ChannelClosed{}};
    }

private:
    std::optional<T> value_;
};

/// The awaitable that `Channel::send` returns.
template <class T> class [[nodiscard]] SendingInto : public detail::OneOperation {
public:
    /// Starts to send the value to the channel.
    SendingInto(detail::ChannelShare const& channel, T value, std::source_location where)
        : value_(std::move(value))
    {
        begin(channel, /*sends=*/true, &value_, where);
    }
    ~SendingInto() { withdraw(); }
    /// Returns success, or `ChannelClosed`. Throws `Cancelled` if the task was cancelled.
    Result<void, ChannelError> await_resume()
    {
        if (finish()) {
            return Unit{};
        }
        return ChannelError{ChannelError::ChannelClosed{}};
    }

private:
    T value_;
};

/// A case of `Selecting` that receives a value. The channel must outlive the case.
template <class T> class ReceiveCase {
public:
    /// Prepares the case. Use `Channel::receive_case` instead.
    explicit ReceiveCase(detail::ChannelQueue& channel)
        : operation(channel, /*is_send=*/false, &value_)
    {}
    /// Returns the received value. Call it only after this case was chosen.
    T take() { return *std::move(value_); }

private:
    std::optional<T> value_;

public:
    /// Used by `Selecting`.
    detail::ChannelOperation operation;
};

/// A case of `Selecting` that sends a value. The channel must outlive the case.
template <class T> class SendCase {
public:
    /// Prepares the case. Use `Channel::send_case` instead.
    SendCase(detail::ChannelQueue& channel, T value)
        : value_(std::move(value)), operation(channel, /*is_send=*/true, &value_)
    {}

private:
    T value_;

public:
    /// Used by `Selecting`.
    detail::ChannelOperation operation;
};

/// Passes values between tasks and actors in FIFO order, like a channel in Go.
///
/// Sending waits while the channel is full, and receiving waits while it is empty. With capacity 0
/// a sender waits for a receiver. Receivers still get the buffered values of a closed channel.
/// Copies refer to the same channel. Only actors, tasks and `main` may call `send` and `recv`; any
/// thread may call the other functions.
template <class T> class Channel {
public:
    /// Creates an unbuffered channel.
    Channel() : Channel(0) {}
    /// Creates a channel that buffers up to `capacity` values. Panics if `capacity` is negative.
    static Channel buffered(std::int64_t capacity = 0,
                            std::source_location where = std::source_location::current())
    {
        detail::check_capacity(capacity, where);
        return Channel(capacity);
    }
    /// Creates a channel in which every send waits for a receiver.
    static Channel unbuffered() { return Channel(0); }

    /// Starts a send, and returns an awaitable that fails with `ChannelClosed` if the channel is
    /// closed.
    SendingInto<T> send(T value, std::source_location where = std::source_location::current()) const
    {
        return SendingInto<T>(state_, std::move(value), where);
    }
    /// Starts a receive, and returns an awaitable that yields the value. It fails with
    /// `ChannelClosed` if the channel is closed and empty.
    Receiving<T> recv(std::source_location where = std::source_location::current()) const
    {
        return Receiving<T>(state_, where);
    }
    /// Sends without waiting. Returns false, and drops the value, if the channel is full or closed.
    [[nodiscard]] bool try_send(T value) const
    {
        detail::ChannelOperation operation(*state_, /*is_send=*/true, &value);
        return state_->attempt(operation);
    }
    /// Receives without waiting. Returns `none` if no value is available.
    Option<T> try_recv() const
    {
        std::optional<T> value;
        detail::ChannelOperation operation(*state_, /*is_send=*/false, &value);
        if (!state_->attempt(operation)) {
            return none;
        }
        return *std::move(value);
    }
    /// Returns a case for `Selecting` that sends `value`.
    SendCase<T> send_case(T value) const { return SendCase<T>(*state_, std::move(value)); }
    /// Returns a case for `Selecting` that receives a value.
    ReceiveCase<T> receive_case() const { return ReceiveCase<T>(*state_); }

    /// Closes the channel and wakes all waiting senders and receivers. Closing it again does
    /// nothing.
    void close() const noexcept { state_->close(); }
    /// Returns whether the channel was closed.
    bool is_closed() const noexcept { return state_->is_closed(); }
    /// Returns the number of buffered values.
    std::int64_t len() const noexcept { return state_->length(); }
    /// Returns the capacity of the buffer.
    std::int64_t cap() const noexcept { return state_->capacity(); }
    /// Returns the string "Channel".
    String to_text() const { return String("Channel"); }
    /// Returns whether both handles refer to the same channel.
    friend bool operator==(Channel const&, Channel const&) = default;

private:
    explicit Channel(std::int64_t capacity) : state_(new detail::ChannelOf<T>(capacity)) {}

    detail::ChannelShare state_;
};

} // namespace janus
