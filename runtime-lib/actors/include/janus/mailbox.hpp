#pragma once
// Mailbox, the receiving end of an actor's message queue.

#include <coroutine>
#include <cstdint>
#include <type_traits>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/message.hpp>
#include <janus/detail/message/message_number.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/option.hpp>
#include <janus/reply.hpp>
#include <janus/values/light_utilities.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

namespace detail {

// Finishes the current request successfully, and sends its acknowledgement if the sender asked for
// one. The cell must be handling a request.
void complete_message(Cell& cell) noexcept;
// Moves the inbox into the cell's private queue. Returns whether there is a message to receive.
bool refill(Cell& cell) noexcept;
// Removes the next message, which must exist, and makes it the current message.
Envelope* take_envelope(Cell& cell) noexcept;
// Returns a new sending copy of the current message's acknowledgement, or null if the sender did
// not ask for one.
ReplySlot* share_acknowledgement(Cell& cell) noexcept;
// The slow path of `has_message`, for a queue that begins with a request. Drops the leading
// requests that their callers have abandoned, and passes on those that are for the runtime.
bool has_wanted_message(Cell& cell) noexcept;
// Returns the instant `time` from now, in milliseconds since the system started, rounded up.
std::int64_t due_after(Cell const& cell, Duration time) noexcept;

inline bool has_message(Cell& cell) noexcept
{
    if (cell.queue != nullptr) {
        return cell.queue->slot == 0 || has_wanted_message(cell);
    }
    std::uintptr_t const newest =
        cell.inbox.load(std::memory_order_relaxed) & ~std::uintptr_t{inbox_tags};
    return newest != reinterpret_cast<std::uintptr_t>(cell.in_place) && refill(cell);
}

// Both functions finish the current message and return the next one, like `take_envelope`. They
// return null if the coroutine must suspend first. `begin_next` may leave the message in the inbox
// while it is handled; see message/mailbox/receiving.hpp.
Envelope* begin_receive(Cell& cell) noexcept;
Envelope* begin_next(Cell& cell) noexcept;

} // namespace detail

/// Delivers an actor's messages to its coroutine, in the order in which each sender sent them.
///
/// Asking for the next message acknowledges the previous one. Only the actor's own coroutine may
/// use its mailbox.
template <class M> class Mailbox {
public:
    /// Attaches to the cell of an actor. Used by the runtime.
    explicit Mailbox(detail::Cell& cell) : cell_(cell) {}
    Mailbox(Mailbox const&) = delete;
    Mailbox& operator=(Mailbox const&) = delete;
    ~Mailbox() { close(); }

    /// The awaitable that `receive` returns.
    class Receive : detail::MessageWaiter {
    public:
        /// Used by `Mailbox::receive`.
        explicit Receive(detail::Cell& cell)
            : MessageWaiter{{.ready = nullptr, .receives = true}}, cell_(cell)
        {}

        /// Finishes the previous message. Returns true if the next one can be handled at once.
        bool await_ready() noexcept
        {
            taken = detail::begin_receive(cell_);
            return taken != nullptr;
        }
        /// Suspends the actor until it can handle a message.
        void await_suspend(std::coroutine_handle<> caller) noexcept
        {
            detail::suspend(cell_, caller, *this);
        }
        /// Returns the message.
        M await_resume()
        {
            detail::Envelope* const envelope =
                taken != nullptr ? taken : detail::take_envelope(cell_);
            M message = detail::open_envelope<M>(envelope);
            detail::note_message(cell_, message);
            return message;
        }

    private:
        detail::Cell& cell_;
    };

    /// The awaiter of `Next`.
    class NextAwaiter {
    public:
        /// Used by `Next`.
        explicit NextAwaiter(Mailbox& mailbox) : mailbox_(mailbox) {}

        /// Destroys the previous message. Returns true if the next one can be handled at once.
        bool await_ready() noexcept
        {
            mailbox_.close();
            taken_ = opens_in_place ? detail::begin_next(mailbox_.cell_)
                                    : detail::begin_receive(mailbox_.cell_);
            return taken_ != nullptr;
        }
        /// Suspends the actor until it can handle a message.
        void await_suspend(std::coroutine_handle<> caller) noexcept
        {
            detail::suspend(mailbox_.cell_, caller, late_,
                            {{.ready = nullptr, .receives = true, .keeps = opens_in_place}});
        }
        /// Returns a reference to the message.
        M& await_resume()
        {
            if (taken_ == nullptr) {
                taken_ = late_.waiter.taken;
            }
            M& message =
                mailbox_.open(taken_ != nullptr ? taken_ : detail::take_envelope(mailbox_.cell_));
            detail::note_message(mailbox_.cell_, message);
            return message;
        }

    private:
        Mailbox& mailbox_;
        detail::Envelope* taken_;
        detail::LazyWaiter<detail::MessageWaiter> late_;
    };

    /// The awaitable that `next` returns.
    struct Next : detail::OwnAwaiter {
        Mailbox& mailbox; ///< The mailbox to wait for.
        /// Used by `co_await`.
        NextAwaiter make_awaiter() const { return NextAwaiter(mailbox); }
    };

    /// The awaitable that `receive_for` returns.
    class ReceiveFor : detail::Waiter {
    public:
        /// Used by `Mailbox::receive_for`.
        ReceiveFor(detail::Cell& cell, Duration time)
            : Waiter{.ready = &ReceiveFor::is_ready, .receives = true}, cell_(cell), time_(time)
        {}

        /// Finishes the previous message. Returns true if the next one can be handled at once.
        bool await_ready() noexcept
        {
            taken_ = detail::begin_receive(cell_);
            return taken_ != nullptr;
        }
        /// Suspends the actor until a message arrives or the time is up.
        void await_suspend(std::coroutine_handle<> caller) noexcept
        {
            detail::arm(timer_, cell_, detail::due_after(cell_, time_));
            detail::suspend(cell_, caller, *this);
        }
        /// Returns the message, or `none` after the timeout.
        Option<M> await_resume()
        {
            detail::disarm(timer_);
            if (taken_ == nullptr && !detail::has_message(cell_)) {
                return none;
            }
            detail::Envelope* const envelope =
                taken_ != nullptr ? taken_ : detail::take_envelope(cell_);
            M message = detail::open_envelope<M>(envelope);
            detail::note_message(cell_, message);
            return message;
        }

    private:
        static bool is_ready(Waiter const& waiter) noexcept
        {
            auto const& self = static_cast<ReceiveFor const&>(waiter);
            return detail::has_message(self.cell_) ||
                   self.timer_.fired.load(std::memory_order_acquire);
        }

        detail::Cell& cell_;
        Duration time_;
        detail::Timer timer_;
        detail::Envelope* taken_ = nullptr; // set if a message was available without waiting
    };

    /// Returns the actor's cell. Used by the runtime.
    detail::Cell& cell() const noexcept { return cell_; }

    /// Returns an awaitable that yields the next message by value.
    Receive receive() { return Receive(cell_); }
    /// Returns an awaitable that yields a reference to the next message, which avoids moving it.
    /// The reference is valid until the result of the following `next` is awaited.
    Next next() { return Next{{}, *this}; }
    /// Returns an awaitable that yields the next message, or `none` if none arrives within `time`.
    ReceiveFor receive_for(Duration time) { return ReceiveFor(cell_, time); }

    /// Returns the acknowledgement of the current message, which is empty unless the sender used
    /// `ask`. Sending it before the handler returns does not count as a second reply.
    Reply<void> acknowledgement()
    {
        return Reply<void>::adopt(detail::share_acknowledgement(cell_));
    }

private:
    // With several protocols, `M` is a `OneOf` that must be built from the envelope's payload.
    static constexpr bool opens_in_place = !detail::is_one_of<M>::value;
    using Opened = std::conditional_t<opens_in_place, detail::Envelope*, Option<M>>;

    M& open(detail::Envelope* envelope)
    {
        if constexpr (opens_in_place) {
            opened_ = envelope;
            return *static_cast<M*>(detail::payload_of<M>(envelope));
        } else {
            return opened_.emplace(detail::open_envelope<M>(envelope));
        }
    }
    // Destroys the message that `next` yielded last.
    void close() noexcept
    {
        if constexpr (opens_in_place) {
            if (opened_ != nullptr) {
                detail::Envelope* const envelope = detail::take_and_reset(opened_);
                static_cast<M*>(detail::payload_of<M>(envelope))->~M();
                detail::free_opened<M>(envelope);
            }
        } else {
            opened_.reset();
        }
    }

    detail::Cell& cell_;
    Opened opened_{};
};

} // namespace janus
