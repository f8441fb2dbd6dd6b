#pragma once
// Surplus: what a mailbox that drops its oldest messages is sent while it is full. Its owner drops
// them in its own turn; but that may be long in coming, so here the senders themselves see to it
// that only the newest are kept. The surplus lies behind one envelope, a marker in its place in the
// inbox, until the owner takes that apart. Any thread, unless said otherwise.

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

// The mailbox may take a message all the same, up to this level: a long one drops many at a time.
bool may_overfill(MailboxLimits const& limits, Level level) noexcept;
// Takes the envelope over, unless the mailbox is closed.
Delivery keep_newest(Cell& cell, Envelope* envelope) noexcept;

// Has the owner drop its oldest messages until it keeps its limits.
void trim(Cell& cell) noexcept;

// A marker belongs to no generation, so whoever checks that of an envelope comes across it.
bool is_overflow_marker(Envelope const& envelope) noexcept;
// Frees the marker. Returns the newest of its messages, which are linked in its place. Only for who
// has taken it out of the inbox.
Envelope* open_overflow(Cell& cell, Envelope* marker) noexcept;

} // namespace janus::detail
