#pragma once
// An end marker records the position in a watcher's mailbox at which another actor ended. The
// `down` signal overtakes messages, so the watcher delays the notification until the marker. When
// the marker leaves the mailbox for any reason, the watcher gets a `reached` signal with its
// number.

#include <cstdint>
#include <memory>

#include <janus/detail/message/address.hpp>

#include "message/signal.hpp"

namespace janus::detail {

// Posts `down` and its marker. The ending actor calls it, so that the marker precedes everything
// that its next incarnation sends. Any thread may call it.
void post_down(Address watcher, std::unique_ptr<Signal> down) noexcept;
// Puts a marker into the watcher's mailbox and returns its number. Call it in the watcher's turn.
std::uint64_t post_own_end_marker(Cell& watcher) noexcept;

} // namespace janus::detail
