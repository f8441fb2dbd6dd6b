//! Finds where a value that contains trait objects is stored. A `&dyn` that is passed on refers to
//! the same object, whereas a stored one is a copy (decision 103). Not thread-safe for one program.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns whether callers copy the objects in this argument. They do so because the library, and a
/// module that is translated on its own, do not know that a generic value holds objects.
bool is_copied_by_caller(Function const& callee, Local const& parameter);

/// Sets `Expr::copies_objects`. Objects that no method changes are never copied, because sharing
/// them cannot be observed. Call it after `find_function_accesses`.
void find_stored_objects(Program& program);

} // namespace janus::semantics
