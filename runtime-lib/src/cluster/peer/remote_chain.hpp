#pragma once
// Sends the chain of waiting callers along with a request, so that deadlocks are detected across
// nodes too; see call_chain.hpp. A received chain is only a copy, whose callers may have got their
// replies since. It is therefore joined to the real slots wherever this node has them: those of its
// own callers, and those of the `Reply` values in the message.

#include <span>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/list.hpp>

#include "peer/frames.hpp"
#include "peer/peer_context.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail {

/// Returns the waiting callers that can receive requests, each with its node, most recent first.
/// `calls` are those of the request's message. Call it in the peer's turn.
List<ChainedCaller> export_callers(ReplySlot const& request, std::span<RemoteCall const> calls,
                                   PeerReferences& table);
/// Attaches the chain to the request of a message that has just been decoded. Call it in the peer's
/// turn.
void import_callers(ReplySlot& request, List<ChainedCaller> const& callers,
                    std::span<ValueReader::Call const> calls, PeerContext const& context);
/// See `RemoteActors::waits_for`.
bool is_remote_caller(Address actor, ReplySlot const& request, Peers const& peers);

} // namespace janus::detail
