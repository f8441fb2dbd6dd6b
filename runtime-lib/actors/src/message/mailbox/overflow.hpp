#pragma once
// The overflow holds the messages that are sent to a full `drop_oldest` mailbox. The owner drops
// old messages in its own turn, but that turn may be far off, so the senders themselves limit the
// overflow to the newest messages. One marker envelope represents the overflow in the inbox until
// the owner unpacks it. Any thread may call these functions unless they say otherwise.

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

// Returns whether the mailbox may exceed its limits up to `level`. Large mailboxes may, so that
// they can drop messages in batches.
bool may_overfill(MailboxLimits const& limits, Level level) noexcept;
// Adds the envelope to the overflow and takes ownership of it, unless the mailbox is closed.
Delivery keep_newest(Cell& cell, Envelope* envelope) noexcept;

// Drops the oldest messages until the mailbox is within its limits. Call it in the owner's turn.
void trim(Cell& cell) noexcept;

// A marker never has the cell's generation, so only envelopes that fail that check need this one.
bool is_overflow_marker(Envelope const& envelope) noexcept;
// Frees the marker, links its messages in its place, and returns the newest of them. The caller
// must have removed the marker from the inbox.
Envelope* open_overflow(Cell& cell, Envelope* marker) noexcept;

} // namespace janus::detail
