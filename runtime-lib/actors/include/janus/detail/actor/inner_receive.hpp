#pragma once
// InnerReceive<M> receives one message in the middle of an actor's handler, hook or function. It
// lives while the inner message is handled. Its destructor acknowledges the inner message and makes
// the outer message current again. Use it only in the actor's turn.

#include <cstdint>
#include <exception>
#include <utility>

#include <janus/detail/scheduler/current.hpp>
#include <janus/mailbox.hpp>
#include <janus/reply.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

namespace detail {

// Finishes the inner message and restores the outer request. `failed` means that an exception ended
// the inner handler.
void end_inner_message(Cell& cell, std::uintptr_t outer_request, bool failed) noexcept;

} // namespace detail

/// Sets the current message aside while it exists. Used by generated code.
template <class M> class InnerReceive {
public:
    InnerReceive()
        : cell_(detail::current_cell()), outer_request_(std::exchange(cell_.request, 0)),
          exceptions_(std::uncaught_exceptions())
    {}
    InnerReceive(InnerReceive const&) = delete;
    InnerReceive& operator=(InnerReceive const&) = delete;
    ~InnerReceive()
    {
        detail::end_inner_message(cell_, outer_request_, std::uncaught_exceptions() > exceptions_);
    }

    /// Returns an awaitable that yields the next message.
    typename Mailbox<M>::Receive message() { return typename Mailbox<M>::Receive(cell_); }
    /// Works like `message`, but yields `none` if no message arrives within `time`.
    typename Mailbox<M>::ReceiveFor message_for(Duration time)
    {
        return typename Mailbox<M>::ReceiveFor(cell_, time);
    }

private:
    detail::Cell& cell_;
    std::uintptr_t outer_request_;
    int exceptions_;
};

/// Returns the `Reply` of the message that is being handled, or else its acknowledgement. Unless
/// the request has no value, use the result only to fail the request.
template <class M> Reply<void> any_reply(M const& message)
{
    if constexpr (HasReplyField<M>) {
        detail::ReplySlot* const slot = (message.*reply_field<M>::pointer).reply_slot();
        if (slot != nullptr) {
            detail::add_sender(*slot);
        }
        return Reply<void>::adopt(slot);
    } else if constexpr (Sum<M> || detail::is_one_of<M>::value) {
        Reply<void> reply;
        detail::visit_case(message,
                           [&](auto const& content) { reply = janus::any_reply(content); });
        return reply;
    } else {
        return Reply<void>::adopt(detail::share_acknowledgement(detail::current_cell()));
    }
}

} // namespace janus
