//! Summarises what every function may do to variables, by a fixed point over the calls, and derives
//! what code that cannot be identified at a call may do. Reports nothing. Not thread-safe for one
//! program.
#pragma once

#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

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
