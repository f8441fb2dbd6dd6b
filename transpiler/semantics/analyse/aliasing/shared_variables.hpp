//! Finds code that shares mutable variables with other code, so that the runtime can run both on
//! one strand and never in parallel. Not thread-safe for one program.
//! - `Actor::shares_variables` marks an actor that uses a module-level variable, directly or
//!   through calls. Such actors run on the strand of `main`.
//! - `SpawnTask::shares` marks a task that uses such a variable, or a `var`, the state, a view or a
//!   function value of its spawner. Such a task runs on the strand of its spawner.
//! - `Function::uses_variables` marks a function that uses a module-level variable.
//! - `confined` marks a function value that may be stored and that uses any of these. It may only
//!   be called where it was created.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns whether the users of a module-level variable must run on one strand: it is a `var`, or a
/// `let` that may lead to something changeable.
bool is_shared_variable(Program& program, Global const& global);

/// Sets these flags. Call it once captures are known. Reports S3002 if the `identify` of an
/// `http.api` is confined.
void find_shared_variables(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
