#pragma once
// A plain `ask` to an `@atomic` arm runs as a call without a key, so that its turn can be undone
// and repeated. So does a `send`, which an older version of the program may have made.

namespace janus::detail {

class GrainActivation;

/// Moves the first message of the mailbox to the grain's queue of calls, if it is for such an arm
/// and nothing precedes it. Call it between handlers.
void take_atomic_message(GrainActivation& grain);

} // namespace janus::detail
