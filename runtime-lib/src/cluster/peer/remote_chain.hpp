#pragma once
// Sends the chain of waiting callers along with a request, so that deadlocks are detected across
// nodes too; see call_chain.hpp. Call these functions in a peer's turn.

#include <janus/detail/message/reply_slot.hpp>
#include <janus/list.hpp>

#include "peer/frames.hpp"
#include "peer/peer_references.hpp"

namespace janus::detail {

// Returns the waiting callers that can receive requests, each with its node, most recent first.
List<ChainedCaller> export_callers(ReplySlot const& request, PeerReferences& table);
// Attaches the chain to a request that has just been decoded.
void import_callers(ReplySlot& request, List<ChainedCaller> const& callers, ReferenceTable& table);

} // namespace janus::detail
