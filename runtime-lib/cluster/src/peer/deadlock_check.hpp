#pragma once
// A request that returns to its call chain is a deadlock only if no request of the cycle has a
// reply. If the chain or one of its `Reply` values has left this node, a reply may exist elsewhere
// or be in transit. The check therefore follows the chain back to the waiting actor, and every copy
// of a `Reply` forward to its holders. A reply is final, so requests that have none during the
// check had none when the cycle was closed.

#include <cstdint>

#include "peer/frames.hpp"

namespace janus::detail {

class Peer;
class Peers;

struct CallCheckFrame {
    std::uint64_t number = 0;
    std::uint64_t call = 0;
    // If true, the receiver has made the call, and also checks its callers up to `waiting`.
    bool is_to_caller = false;
    ActorName waiting = {}; // only the actor's own node interprets the number and the generation
    bool is_reply = false;
    bool is_confirmed = false;

    std::uint64_t call_number() const noexcept { return number; }
    JANUS_FRAME(call_check, number, call, is_to_caller, waiting, is_reply, is_confirmed)
};

/// See `RemoteActors::try_begin_deadlock_check`.
bool try_check_cycle(Peers& peers, Address to, Envelope const& request);
/// Handles a check or its reply. Call it in the peer's turn.
void on_call_check(Peer& peer, CallCheckFrame const& frame);

} // namespace janus::detail
