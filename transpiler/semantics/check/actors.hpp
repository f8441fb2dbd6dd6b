//! Checks the contents of an actor or a grain.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Checks the state, hooks, functions and `receive` arms. All signatures must have been resolved.
void check_actor(Environment& environment, Actor& actor, ast::Actor const& syntax,
                 ModuleScope& scope);

/// Warns of the messages that no arm handles, and of the arms that no message reaches.
void check_coverage_of_arms(Environment& environment, Actor& actor, ast::Actor const& syntax,
                            ModuleScope& scope);

} // namespace janus::semantics
