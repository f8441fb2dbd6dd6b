//! Declares the state of actors, grains and workflows.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

// -- state fields
// Declares the state fields of an actor, and the locals through which its code accesses them. `let
// (a, b) = pair` becomes one field for the pair and one for each name.

/// Appends a state field to the actor, and returns its local.
Local* add_state(Environment& environment, Actor& actor, Field const& field);

/// Adds a field for each name that `pattern` binds in `value`. Reports a refutable pattern.
void add_state_parts(Environment& environment, Actor& actor, Pattern& pattern, Expr* value);

// -- workflows
// Recognises workflows, and declares the fields that the runtime keeps for them.

/// Returns the hook `on_run` of the actor, or null.
ast::Hook const* find_run_hook(ast::Actor const& syntax);

} // namespace janus::semantics
