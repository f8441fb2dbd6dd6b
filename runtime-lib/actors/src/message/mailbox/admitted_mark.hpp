#pragma once
// The admitted mark says that `try_send` has accepted a message for a grain. The message passes
// through the grain's local cell, and the mark tells the host that it must not drop the message if
// the mailbox has filled up in the meantime. The envelope carries the mark in place of a request.

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

namespace janus::detail {

/// Marks a message that is not a request.
void add_admitted_mark(Envelope& envelope);
/// Does nothing if the message has no mark.
void remove_admitted_mark(Envelope& envelope) noexcept;
bool is_admitted_mark(ReplySlot const& slot) noexcept;

/// Gives a timer's message from another node a mark of another kind, and returns that mark.
/// Abandoning the mark withdraws the message.
ReplySlot& add_withdrawal_mark(Envelope& envelope);

} // namespace janus::detail
