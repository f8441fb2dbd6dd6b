#pragma once
// Sending is the awaitable of a `send` inside a loop. Constructing it sends the message. Awaiting
// it pauses the sender while the target is full, and yields after a few hundred sends. To prevent
// deadlock, an actor does not pause if it sends to itself or has senders waiting for it.

#include <coroutine>
#include <source_location>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/fair_turn.hpp>
#include <janus/detail/message/suspend.hpp>

namespace janus {

namespace detail {

// Sends the message and returns whether the sender should pause. Only in that case is `full` set:
// to the target if it is full, and otherwise to an empty address. Panics like `post_from_turn`.
bool post_in_loop(Address to, Envelope* envelope, Address& full);

} // namespace detail

/// The awaitable that `ActorRef::send_when_ready` returns. Only an actor, a task or `main` may
/// await it.
class [[nodiscard]] Sending : detail::OwnAwaiter {
public:
    Sending(detail::Address to, detail::Envelope* envelope)
        : pauses_(detail::post_in_loop(to, envelope, full_))
    {}
    Sending(Sending const&) = delete;
    Sending& operator=(Sending const&) = delete;

    bool await_ready() const noexcept { return !pauses_; }
    void await_suspend(std::coroutine_handle<> caller,
                       std::source_location where = std::source_location::current());
    void await_resume() const noexcept {}

private:
    struct Pause : detail::YieldWaiter {
        detail::Address to;
        detail::Cell* sender;
    };
    static bool poll_capacity(detail::Waiter const& waiter) noexcept;

    union {
        detail::Address full_; // initialised only if pauses_ is set
    };
    bool pauses_;
    detail::LazyWaiter<Pause> late_;
};

} // namespace janus
