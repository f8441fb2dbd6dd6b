#pragma once
// Receiving: how an actor takes its messages, in its own turn; janus/mailbox.hpp declares what its
// coroutine calls.

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

// Moves what was sent behind the cell's own queue.
void absorb(Cell& cell) noexcept;
// The same after each turn of an actor with a long queue: by the time it has got through that, what
// has come meanwhile would have left the caches.
void absorb_early(Cell& cell) noexcept;
// Not a message: nothing sent after it is received any more.
extern PayloadOperations const stop_marker;

} // namespace janus::detail
