#pragma once
// Who waits for the outcome of a request, as it crosses to another node: so a request that comes
// back to one of them is a deadlock there too, see call_chain.hpp. In a peer's turn.

#include <janus/detail/message/reply_slot.hpp>
#include <janus/list.hpp>

#include "wire/references.hpp"

namespace janus::detail {

// Those that can be asked, each with its node; the last to ask first.
List<ActorName> export_callers(ReplySlot const& request, ReferenceTable& table);
// For a request that was just decoded.
void import_callers(ReplySlot& request, List<ActorName> const& callers, ReferenceTable& table);

} // namespace janus::detail
