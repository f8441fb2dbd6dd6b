#pragma once
// The node's registry of actor names, links and monitors as in Erlang, and delayed sends. Call
// these functions from an actor, a task or `main`. The links and monitors that an actor creates end
// with its incarnation.

#include <functional>
#include <utility>

#include <janus/actor_ref.hpp>
#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/error.hpp>
#include <janus/option.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

namespace detail {

// Returns false if another living actor has the name.
bool register_address(String const& name, Address address, Protocols protocols);
void unregister_address(String const& name);
// Returns an empty address if the name is unknown, or its actor is gone or lacks a protocol.
Address find_registered(String const& name, Protocols const& protocols);

// These implement the monitors and links below for untyped addresses.
void monitor_address(Address address,
                     std::function<Behaviour(Pid, ExitReason const&)> handler = nullptr);
void demonitor_address(Address address);
void link_address(Address address);
void unlink_address(Address address);
void trap_exits_here(bool on);

class DelayedSend;
// Schedules the envelope. The caller owns one reference to the result, and must release it.
DelayedSend* send_later(Duration time, Address to, Envelope* envelope);
void cancel_delayed(DelayedSend* sending) noexcept;
void share_delayed(DelayedSend* sending) noexcept;
void release_delayed(DelayedSend* sending) noexcept;

} // namespace detail

/// Registers an actor under a name on this node. The name becomes free when the actor is gone.
/// Fails with `name_taken` if another living actor has the name.
template <class M> Result<void, Error> register_name(String const& name, ActorRef<M> const& actor)
{
    if (!detail::register_address(name, actor.address(), detail::ProtocolsOf<M>::list())) {
        return Error("name_taken");
    }
    return Unit{};
}

/// Frees the name. Does nothing if the name is not registered.
inline void unregister_name(String const& name)
{
    detail::unregister_address(name);
}

/// Returns the actor that has the name, or `none` if there is no such living actor or it does not
/// accept `M`.
template <class M> Option<ActorRef<M>> whereis(String const& name)
{
    detail::Address const found = detail::find_registered(name, detail::ProtocolsOf<M>::list());
    if (found.cell == nullptr) {
        return none;
    }
    return ActorRef<M>(found);
}

/// Runs the caller's `on_down` hook once when `actor` ends. A restart counts as an end, so monitor
/// the actor again to learn of the next one. The reason `error(message_lost)` means that the actor
/// lives, but that a message to it may have been dropped.
template <class M> void monitor(ActorRef<M> const& actor)
{
    detail::monitor_address(actor.address());
}
/// Monitors `actor`, but calls `handler(pid, reason)` instead of `on_down`. The handler runs in the
/// calling actor between two messages, and may return a task.
template <class M, class Handler> void monitor(ActorRef<M> const& actor, Handler handler)
{
    detail::monitor_address(
        actor.address(), [handler = std::move(handler)](Pid pid, ExitReason const& reason) mutable {
            return detail::call_hook([&] { return handler(pid, reason); });
        });
}
/// Removes all of the caller's monitors of `actor`, including pending notifications.
template <class M> void demonitor(ActorRef<M> const& actor)
{
    detail::demonitor_address(actor.address());
}
/// Links the caller with `actor`. If either ends abnormally, the other ends too, unless it has
/// called `trap_exits`.
template <class M> void link(ActorRef<M> const& actor)
{
    detail::link_address(actor.address());
}
/// Removes the link between the caller and `actor`.
template <class M> void unlink(ActorRef<M> const& actor)
{
    detail::unlink_address(actor.address());
}

/// Sets whether the caller traps exits. If it does, every end of a linked actor is reported to
/// `on_down` instead of ending the caller.
inline void trap_exits(bool on = true)
{
    detail::trap_exits_here(on);
}

/// Refers to a message that `send_after` has scheduled. Copies refer to the same message, and
/// destroying a handle does not cancel the message.
class DelayedMessage {
public:
    /// Creates a handle that refers to no message.
    DelayedMessage() = default;
    /// Used by `send_after`.
    explicit DelayedMessage(detail::DelayedSend* sending) : sending_(sending) {}
    /// Takes over the other handle, which is left empty.
    DelayedMessage(DelayedMessage&& other) noexcept
        : sending_(std::exchange(other.sending_, nullptr))
    {}
    /// Creates another handle to the same message.
    DelayedMessage(DelayedMessage const& other) noexcept : sending_(other.sending_)
    {
        if (sending_ != nullptr) {
            detail::share_delayed(sending_);
        }
    }
    /// Returns the string "DelayedMessage".
    String to_text() const { return String("DelayedMessage"); }
    /// Makes this handle refer to the other handle's message.
    DelayedMessage& operator=(DelayedMessage other) noexcept
    {
        std::swap(sending_, other.sending_);
        return *this;
    }
    ~DelayedMessage()
    {
        if (sending_ != nullptr) {
            detail::release_delayed(sending_);
        }
    }

    /// Withdraws the message, even if it is already in the mailbox. Does nothing once the receiver
    /// has begun to handle it.
    void cancel() const
    {
        if (sending_ != nullptr) {
            detail::cancel_delayed(sending_);
        }
    }

private:
    detail::DelayedSend* sending_ = nullptr;
};

/// Calls `message.cancel()`.
inline void cancel(DelayedMessage const& message)
{
    message.cancel();
}

/// Sends a message after `time`, and returns a handle that can cancel it. A message from an actor
/// to itself belongs to the current incarnation, so it does not arrive after a restart or after a
/// grain was deactivated.
template <class M, class P>
DelayedMessage send_after(Duration time, ActorRef<M> const& to, P&& message)
{
    using Protocol = typename detail::ProtocolFor<M, P>::type;
    return DelayedMessage(detail::send_later(
        time, to.address(), detail::make_envelope<Protocol>(std::forward<P>(message))));
}

} // namespace janus
