#pragma once
// End marker: the place in a watcher's mailbox at which another actor ended. The signal that says
// so overtakes messages, as a link must act at once; but the watcher is told only at the marker:
// after all that the other has sent, and before all that its next incarnation sends. Any thread.

#include <memory>

#include <janus/detail/message/address.hpp>

#include "message/signal.hpp"

namespace janus::detail {

// Posts a `down` or `exit`. If it names a marker, `reached` follows when that leaves the mailbox,
// in whichever way.
void post_with_end_marker(Address to, std::unique_ptr<Signal> signal) noexcept;

} // namespace janus::detail
