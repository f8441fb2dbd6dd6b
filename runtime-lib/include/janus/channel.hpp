#pragma once
// Channel<T>: a queue between tasks and actors. Sending waits while it is full (a channel of
// capacity 0 waits for a receiver), receiving while it is empty; a closed channel is drained first.
// A handle: copies speak of the same channel. Any thread may use it, tasks and actors may wait.

#include <array>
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
#include <janus/values/channel_error.hpp>
#include <janus/values/unit.hpp>

namespace janus {

namespace detail {

// Panics if no channel can have it.
void check_capacity(std::int64_t capacity, std::source_location where);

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

// A send or receive, which begins when it is made.
class OneOperation {
public:
    OneOperation(OneOperation const&) = delete;
    OneOperation& operator=(OneOperation const&) = delete;

    bool await_ready() const noexcept { return !wait_; }
    void await_suspend(std::coroutine_handle<> caller) { suspend(current_cell(), caller, *wait_); }

protected:
    OneOperation() noexcept {}
    ~OneOperation() = default;

    void begin(ChannelShare const& channel, bool sends, void* slot, std::source_location where);
    // Before the value goes away.
    void withdraw() noexcept
    {
        if (wait_) {
            end_wait();
        }
    }
    // False: the channel is closed.
    bool finish() { return !wait_ || finish_wait(); }

private:
    // Most operations are done at once, and need none.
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

template <class T> class [[nodiscard]] Receiving : public detail::OneOperation {
public:
    Receiving(detail::ChannelShare const& channel, std::source_location where)
    {
        begin(channel, false, &value_, where);
    }
    ~Receiving() { withdraw(); }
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

template <class T> class [[nodiscard]] SendingInto : public detail::OneOperation {
public:
    SendingInto(detail::ChannelShare const& channel, T value, std::source_location where)
        : value_(std::move(value))
    {
        begin(channel, true, &value_, where);
    }
    ~SendingInto() { withdraw(); }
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

// The cases of a select. The channel must outlive them.
template <class T> class ReceiveCase {
public:
    explicit ReceiveCase(detail::ChannelQueue& channel) : operation(channel, false, &value_) {}
    // The received value, once this case was chosen.
    T take() { return *std::move(value_); }

private:
    std::optional<T> value_;

public:
    detail::ChannelOperation operation;
};

template <class T> class SendCase {
public:
    SendCase(detail::ChannelQueue& channel, T value)
        : value_(std::move(value)), operation(channel, true, &value_)
    {}

private:
    T value_;

public:
    detail::ChannelOperation operation;
};

template <class T> class Channel {
public:
    Channel() : Channel(0) {}
    static Channel buffered(std::int64_t capacity,
                            std::source_location where = std::source_location::current())
    {
        detail::check_capacity(capacity, where);
        return Channel(capacity);
    }
    static Channel unbuffered() { return Channel(0); }

    SendingInto<T> send(T value, std::source_location where = std::source_location::current()) const
    {
        return SendingInto<T>(state_, std::move(value), where);
    }
    Receiving<T> recv(std::source_location where = std::source_location::current()) const
    {
        return Receiving<T>(state_, where);
    }
    bool try_send(T value) const
    {
        detail::ChannelOperation operation(*state_, true, &value);
        return state_->attempt(operation);
    }
    Option<T> try_recv() const
    {
        std::optional<T> value;
        detail::ChannelOperation operation(*state_, false, &value);
        if (!state_->attempt(operation)) {
            return none;
        }
        return *std::move(value);
    }
    SendCase<T> send_case(T value) const { return SendCase<T>(*state_, std::move(value)); }
    ReceiveCase<T> receive_case() const { return ReceiveCase<T>(*state_); }

    void close() const noexcept { state_->close(); }
    bool is_closed() const noexcept { return state_->is_closed(); }
    std::int64_t len() const noexcept { return state_->length(); }
    std::int64_t cap() const noexcept { return state_->capacity(); }
    String to_text() const { return String("Channel"); }
    friend bool operator==(Channel const&, Channel const&) = default;

private:
    explicit Channel(std::int64_t capacity) : state_(new detail::ChannelOf<T>(capacity)) {}

    detail::ChannelShare state_;
};

} // namespace janus
