//! Replaces the aliases of a workflow, decides which of its other variables are stored, and
//! describes what each step needs.
#pragma once

#include "semantics/workflow/machine.hpp"

namespace janus::semantics::workflow {

// -- aliases
// An alias is a `let` or a parameter that only names a constant, or a part of a variable that
// cannot change. It is replaced by its value and never stored, so that a later version can
// introduce, rename or remove it while instances are running.

/// Adds to `Machine::captured`. Call it for the body of each routine, before that is split.
void note_captures(Machine& machine, Expr* code);

/// Returns whether the expression is small, has the same value in every process, and uses no
/// variable.
bool is_constant(Machine const& machine, Expr& value);

/// Returns whether the value could be that of an alias at the current place. It may use a local
/// `var` unless one of the expressions in `meanwhile` can change it. Without them it may use none.
bool is_invariant(Flow const& flow, Expr& value, std::vector<Expr*> const* meanwhile = nullptr);

/// Makes the local an alias of the value if that is possible, and returns whether it has.
bool try_add_alias(Flow& flow, Local const& local, Expr* value,
                   std::vector<Expr*> const* meanwhile = nullptr);

/// Returns the value of an alias or of a module-level constant, and any other expression itself.
Expr const& resolve_alias(Machine const& machine, Expr const& value);

/// Replaces each use of an alias in the code of the machine with a copy of its value.
void replace_aliases(Machine& machine, Nodes& nodes);

// -- stored variables

/// Sets `State::is_reached`, `State::live` and `Variable::home`, and reports the variables that
/// cannot be stored.
void choose_stored_variables(Machine& machine);

/// Returns the stored variables that are in scope at the beginning of the state.
std::vector<Variable const*> stored_variables(State const& state);

/// Describes the steps and the deferred blocks, without their hashes.
WorkflowSteps describe_machine(Machine const& machine);

} // namespace janus::semantics::workflow
