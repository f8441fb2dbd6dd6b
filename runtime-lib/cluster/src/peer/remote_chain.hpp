#pragma once
// Sends the chain of waiting callers along with a request, so that deadlocks are detected across
// nodes too; see call_chain.hpp. A received chain is only a copy, whose callers may have got their
// replies since. It is therefore joined to the real slots of this node's own callers, and it proves
// no deadlock without the check of deadlock_check.hpp.

#include <span>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/list.hpp>

#include "peer/frames.hpp"
#include "peer/peer_context.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail {

/// The call with which a request has reached this node.
struct CallOrigin {
    PeerHandle const* peer = nullptr;
    std::uint64_t call = 0;
};

/// Returns the origin of a request, if `link` is its parent and stands for a remote caller.
/// Returns null for a link of this node.
CallOrigin const* origin_in(ReplySlot const& link) noexcept;
/// Returns the waiting callers that can receive requests, each with its node, most recent first.
/// Call it in the peer's turn.
List<ChainedCaller> export_callers(ReplySlot const& request, PeerReferences& table);
/// Attaches the chain to the request of a message that has just been decoded. Call it in the peer's
/// turn.
void import_callers(ReplySlot& request, List<ChainedCaller> const& callers,
                    std::span<ValueReader::Call const> calls, PeerContext const& context);
/// See `RemoteActors::waits_for`.
bool is_remote_caller(Address actor, ReplySlot const& request, Peers const& peers);

} // namespace janus::detail
