//! Declares the state fields of an actor, and the locals through which its code accesses them. `let
//! (a, b) = pair` becomes one field for the pair and one for each name.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Appends a state field to the actor, and returns its local.
Local* add_state(Environment& environment, Actor& actor, Field const& field);

/// Adds a field for each name that `pattern` binds in `value`. Reports a refutable pattern.
void add_state_parts(Environment& environment, Actor& actor, Pattern& pattern, Expr* value);

} // namespace janus::semantics
