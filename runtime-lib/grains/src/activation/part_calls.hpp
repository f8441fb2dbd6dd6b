#pragma once
// The questions that only one part can answer. That part implements the function, which does
// nothing for a grain that lacks the part. Only the turns of the grain's cell call them.

#include "commit/grain_part.hpp"

namespace janus::detail {

/// Returns true if the first message must stay in the mailbox, because the outbox is full. The cell
/// is woken later. Asks may be refused instead.
bool hold_messages_for_outbox(GrainActivation const& grain);
/// Returns true if an ask with this message must fail with `MailboxFull`.
bool outbox_refuses(GrainActivation const& grain, Envelope& message, ReplySlot const& request);

/// Returns the workflow's part if it needs a turn at once, which shares the next commit with what
/// has just happened.
GrainPart* prepare_workflow_turn(GrainActivation const& grain);
/// Returns true if requests must stay in the mailbox until the offered turns have run.
bool workflow_defers_requests(GrainActivation const& grain);
/// Returns true if so many effects of the type wait that its due rows should stay in the store. Any
/// thread may call this function.
bool has_backlog_of_effects(Runtime& runtime, GrainType const& type);

/// Writes the reminders that the next host of the inactive grain would not find in a row.
void write_unstored_reminders(GrainActivation const& grain, StateWriter& writer);

} // namespace janus::detail
