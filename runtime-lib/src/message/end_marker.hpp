#pragma once
// End marker: the place in a watcher's mailbox at which another actor ended. The signal that says
// so overtakes messages, but the watcher is told only at the marker. When that leaves the mailbox,
// in whichever way, the watcher gets the signal `reached` with its number. Any thread.

#include <cstdint>
#include <memory>

#include <janus/detail/message/address.hpp>

#include "message/signal.hpp"

namespace janus::detail {

// By who has ended: so the marker also lies before all that its next incarnation sends.
void post_down(Address watcher, std::unique_ptr<Signal> down) noexcept;
// By the watcher itself, in its turn. Returns the marker's number.
std::uint64_t post_own_end_marker(Cell& watcher) noexcept;

} // namespace janus::detail
