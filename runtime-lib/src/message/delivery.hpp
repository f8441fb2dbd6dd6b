#pragma once
// Delivery: what `post` and its relatives in janus/detail/address.hpp do, and those that only the
// runtime may use. The usual way of a message is short: see `deliver_fast`. Any thread, unless
// said otherwise.

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

// Even beyond the limit, even while effects are held back.
void post_unlimited(Address to, Envelope* envelope) noexcept;
/// Delivers a held message that was promised a place, even if the mailbox has filled up since.
void post_admitted(Address to, Envelope* envelope) noexcept;
// Sends the cell's first queued message on, as it came. There is one. Only in the cell's turn.
void forward_message(Cell& cell, Address to) noexcept;

} // namespace janus::detail
