//! Recognises workflows, and declares the fields that the runtime keeps for them.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns the hook `on_run` of the actor, or null.
ast::Hook const* find_run_hook(ast::Actor const& syntax);

/// Sets `Actor::workflow` and adds its columns, or reports why the actor cannot be a workflow. The
/// actor's protocols and annotations must be known.
void resolve_workflow(Environment& environment, Actor& actor, ast::Actor const& syntax);

} // namespace janus::semantics
