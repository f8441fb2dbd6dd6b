//! `monitor`, `link` and `trap_exits` deliver notifications to the caller's mailbox, so they would
//! have no effect outside an actor.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Reports S2001 for each call of these functions directly in `main` or in a test.
void check_outside_actors(Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
