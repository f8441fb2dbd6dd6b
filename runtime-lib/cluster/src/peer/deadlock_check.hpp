#pragma once
// Detects the deadlocks whose cycle of requests spans several nodes.

#include <cstdint>
#include <span>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/list.hpp>

#include "peer/frames.hpp"
#include "peer/peer_context.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail {

// -- call chains across nodes
// The chain of waiting callers is sent along with a request, so that deadlocks are detected across
// nodes too; see call_chain.hpp. A received chain is only a copy, whose callers may have got their
// replies since. It is therefore joined to the real slots of this node's own callers, and it proves
// no deadlock without the check below.

/// Returns the waiting callers that can receive requests, each with its node, most recent first.
/// Call it in the peer's turn.
List<ChainedCaller> export_callers(ReplySlot const& request, PeerReferences& table);
/// Attaches the chain to the request of a message that has just been decoded. Call it in the peer's
/// turn.
void import_callers(ReplySlot& request, List<ChainedCaller> const& callers,
                    std::span<ValueReader::Call const> calls, PeerContext const& context);
/// Returns whether `actor` is among the request's waiting callers from other nodes; see
/// `RemoteActors::waits_for`.
bool is_remote_caller(Address actor, ReplySlot const& request, Peers const& peers);

class Peer;
class Peers;

// -- the check of a cycle
// A request that returns to its call chain is a deadlock only if no request of the cycle has a
// reply. If the chain or one of its `Reply` values has left this node, a reply may exist elsewhere
// or be in transit. The check therefore follows the chain back to the waiting actor, and every copy
// of a `Reply` forward to its holders. A reply is final, so requests that have none during the
// check had none when the cycle was closed.

/// Asks a node whether a call is still without a reply, or carries that node's finding.
struct CallCheckFrame {
    std::uint64_t number = 0;
    std::uint64_t call = 0;
    /// If true, the receiver has made the call, and also checks its callers up to `waiting`.
    bool is_to_caller = false;
    ActorName waiting = {}; // only the actor's own node interprets the number and the generation
    bool is_reply = false;
    bool is_confirmed = false;

    std::uint64_t call_number() const noexcept { return number; }
    JANUS_FRAME(call_check, number, call, is_to_caller, waiting, is_reply, is_confirmed)
};

/// Begins to check the cycle that the request closes at `to`. Returns false if this node alone can
/// tell that it is a deadlock; see `RemoteActors::try_begin_deadlock_check`.
bool try_check_cycle(Peers& peers, Address to, Envelope const& request);
/// Handles a check or its reply. Call it in the peer's turn.
void on_call_check(Peer& peer, CallCheckFrame const& frame);

} // namespace janus::detail
