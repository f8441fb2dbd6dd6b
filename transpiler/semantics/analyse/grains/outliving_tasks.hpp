//! Keeps the stored and session fields of a grain from the tasks that may outlive their handler, so
//! that these fields change only in a turn. Not thread-safe for one program.
//!
//! Only a grain's own code can name its fields. A task thus reaches one either by naming it,
//! perhaps in a function of the grain, or through a value that refers to it: a function, a view or
//! a `&dyn`. Such a value is harmless if it provably ends with the code that makes it, or if no
//! outliving task of the grain can get hold of any such value. An importer repeats the check with
//! its own impls and function values in view.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Reports S3004. Captures must be known.
void check_outliving_tasks(Program& program, diagnostics::Diagnostics& diagnostics);
/// Reports S3004 for the stored variables of workflows. Call it after `translate_workflows`, which
/// decides which variables are stored.
void check_tasks_of_workflows(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
