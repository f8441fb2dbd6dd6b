#pragma once
// A plain `ask` to an `@atomic` arm runs as a call without a key, so that its turn can be undone
// and repeated.

namespace janus::detail {

class GrainActivation;

/// Moves the first message of the mailbox to the grain's queue of calls, if it is such an ask and
/// nothing precedes it. A `send` to such an arm becomes a dead letter. Call it between handlers.
void take_atomic_ask(GrainActivation& grain);

} // namespace janus::detail
