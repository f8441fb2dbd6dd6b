//! Prepares the closure of `step.run`, which runs beside its grain and may outlive the activation.
#pragma once

#include "semantics/workflow/nodes.hpp"

namespace janus::semantics::workflow {

/// Returns a closure that refers to nothing in the grain. `before` receives the copies that it
/// uses.
Expr* detach_effect(Nodes& nodes, Expr* effect, Statements& before);

/// Returns the variables, the constants of modules and the fields of either that an effect takes
/// from outside its closure, each once and in the order of their first use.
std::vector<Expr*> inputs_of_effect(Expr& effect);

} // namespace janus::semantics::workflow
