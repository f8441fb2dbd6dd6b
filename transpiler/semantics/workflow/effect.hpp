//! Prepares the closure of `step.run`, which runs beside its grain and may outlive the activation.
#pragma once

#include "semantics/workflow/nodes.hpp"

namespace janus::semantics::workflow {

/// Returns a closure that refers to nothing in the grain. `before` receives the copies that it
/// uses.
Expr* detach_effect(Nodes& nodes, Expr* effect, Statements& before);

} // namespace janus::semantics::workflow
