//! Finds where a value with trait objects in it is stored. A `&dyn` that is passed on stands for
//! the same object, and one that is stored is a copy (decision 103). Not thread-safe for one
//! program.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Sets `Expr::copies_objects`. Objects that no method changes are never copied, because sharing
/// them cannot be observed. Call it after `find_function_accesses`.
void find_stored_objects(Program& program);

} // namespace janus::semantics
