#pragma once
// A plain `ask` or `send` runs as a call without a key if its turn may have to be repeated. That is
// the case for an `@atomic` arm, and for the message of a provisional incarnation.

namespace janus::detail {

class GrainActivation;

/// Moves the first message of the mailbox to the grain's queue of calls, if it is such a message
/// and nothing precedes it. Call it between handlers.
void take_plain_call(GrainActivation& grain);

} // namespace janus::detail
