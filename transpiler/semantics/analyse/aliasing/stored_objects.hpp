//! Finds where a value that contains trait objects is stored. A `&dyn` that is passed on refers to
//! the same object, whereas a stored one is a copy (decision 103). Not thread-safe for one program.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Sets `Expr::copies_objects`. Objects that no method changes are never copied, because sharing
/// them cannot be observed. Call it after `find_function_accesses`.
void find_stored_objects(Program& program);

} // namespace janus::semantics
