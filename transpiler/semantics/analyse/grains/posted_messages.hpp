//! Checks that each posted message can be stored, and that its sender and, where it is known, its
//! receiver store their state after every turn. Checks the same for an `ask` with a key.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

void check_posted_messages(Owner owner, diagnostics::Diagnostics& diagnostics);

/// Checks the posts of the generic functions that a workflow calls, with their type arguments.
void check_generic_posts(TypeTable& types, Actor& workflow, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
