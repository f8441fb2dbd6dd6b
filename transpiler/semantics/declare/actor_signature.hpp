//! Resolves the signatures of actors, grains and workflows, and declares their state fields.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Resolves the protocol, the parameters, the functions and the annotations of an actor.
void resolve_actor(Environment& environment, Actor& actor, ast::Actor const& syntax,
                   ModuleScope& scope);

/// Appends a state field to the actor, and returns its local.
Local* add_state(Environment& environment, Actor& actor, Field const& field);

/// Returns the actor's first hook of this kind, or null.
ast::Hook const* find_hook(ast::Actor const& syntax, ast::HookKind kind);

} // namespace janus::semantics
