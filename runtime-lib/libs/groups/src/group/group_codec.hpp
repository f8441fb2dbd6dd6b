#pragma once
// Turns a message into a Publication and back. In a cluster a message is encoded once for all
// nodes, and its home forwards the bytes without knowing their type. Any thread may call these
// functions. `peers` is null outside of a cluster.

#include <memory>

#include "group/group_frames.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

class Peers;

/// Takes over the envelope. If the message cannot leave this node, logs why and returns a dropped
/// publication.
Publication to_publication(Envelope* message, Runtime& runtime, Peers* peers);

/// Returns the message, or null if it was dropped or cannot be read as a message of this type. In
/// the latter case it logs why.
std::shared_ptr<Envelope> from_publication(Publication const& publication,
                                           PayloadOperations const& type, Runtime& runtime,
                                           Peers* peers);

} // namespace janus::detail
