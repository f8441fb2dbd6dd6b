//! Finds out which variables code may read or change, for single nodes and for whole functions.
#pragma once

#include "semantics/program/walk.hpp"

namespace janus::semantics {

// -- expressions and statements
// Collects the accesses of expressions and statements, using `Function::accesses` for what they
// call. Conservative: what the code may do counts as done. Pure; any thread.

/// Returns what evaluating the expression may do. A closure in it counts where it is called.
Accesses accesses_of(Expr& code);
/// Returns what running the statement may do.
Accesses accesses_of(Stmt& code);

/// Returns what the operation itself may do once its operands have been evaluated. If `except` is
/// one of the operands, accesses through that operand are left out.
Accesses accesses_during(Expr const& operation, Expr const* except = nullptr);
/// Returns the accesses of `accesses_during(call)` that are made through one argument.
Accesses accesses_through(Expr const& call, Expr const& argument);
/// Returns the write that an assignment makes once its operands have been evaluated.
Accesses accesses_during(Assign const& assignment);

/// Returns `Function::accesses` without the accesses through the function's parameters.
Accesses accesses_beyond_parameters(Function const& function);

/// Adds what the function values and impls that the code may call can do, which is `unknown` if
/// some of them may be unseen. Call it only after a check of the whole program.
Accesses with_indirect_calls(Program const& program, Accesses code);

/// Returns whether any of the accesses is a write.
bool writes_anything(Accesses const& code);

/// Returns whether the function may write through its parameter at this position.
bool writes_through(Function const& function, std::size_t parameter);

/// Returns the locals whose own storage the accesses change.
std::vector<Local*> written_locals(Accesses const& accesses);

// -- functions
// Summarises what every function may do to variables, by a fixed point over the calls, and derives
// what code that cannot be identified at a call may do. Reports nothing. Not thread-safe for one
// program.

/// Returns whether the trait's method may change its `self`, or what a slice or a trait object in
/// its `self` refers to.
bool changes_object(Program const& program, Function const& method);

/// Returns the writes to module-level variables that the defaults of fields make. Generic code and
/// decoders run defaults without naming them.
Accesses writes_of_defaults(Program const& program);

/// Sets `Function::accesses` and `Trait::changes_objects`. Marks the variables that have aliases or
/// are changed through them, and the methods that change `self` in this way. Call it once it is
/// known which functions suspend.
void find_function_accesses(Selection const& selection);

/// Sets `Program::of_function_values`, `of_impls`, `of_foreign_code` and `during_waits`. Call it
/// once captures are known.
void find_indirect_accesses(Program& program);

/// Sets `Expr::runs_impure_impl`. Call it after `find_indirect_accesses`.
void mark_impure_impl_calls(Program& program);

} // namespace janus::semantics
