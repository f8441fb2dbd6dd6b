//! Rejects an `ask` or a `save()` that follows a change in an atomic turn. Such a turn handles a
//! post, an exposed call or a call with a key, or runs `on_returned`. The wait would commit the
//! change, and a retry of the turn would then repeat it. The pass also rejects any `receive` in
//! such a turn, because undoing the turn would lose the message that it has taken.
//!
//! The pass sees the messages whose case is written in the call, and follows calls of named
//! functions. It reports a commit only if every path to it makes a change. The runtime checks the
//! rest.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

using AtomicCalls = std::vector<IntrinsicCall const*>;

/// Returns the calls of `post`, and of `ask` with a key, that name the case of their message.
AtomicCalls find_atomic_calls(Owner owner);

/// Runs the pass. `calls` are those of the whole program.
void check_atomic_turns(Program& program, AtomicCalls const& calls,
                        diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
