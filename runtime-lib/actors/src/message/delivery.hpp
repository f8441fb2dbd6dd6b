#pragma once
// The variants of `post` that only the runtime may use; janus/detail/message/address.hpp declares
// the others. The fast path is `deliver_fast`. Any thread may call these functions unless they
// say otherwise.

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

// Delivers at once, even if the mailbox is full or the turn's effects are being held back.
void post_unlimited(Address to, Envelope* envelope) noexcept;
/// Delivers a held message that was promised a place, even if the mailbox has filled up since.
Delivery post_admitted(Address to, Envelope* envelope) noexcept;
// Forwards the cell's first queued message, which must exist. Call it only in the cell's turn.
void forward_message(Cell& cell, Address to) noexcept;

} // namespace janus::detail
