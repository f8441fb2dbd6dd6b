//! Finds types that contain themselves by value, directly or through other types.
//!
//! A cycle is broken by boxing a payload of an enum or an optional field of a struct
//! (`Field::boxed`, `Variants::recursive`). Lists, maps and references store their elements
//! elsewhere, so they never form a cycle. Not thread-safe for one program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Boxes the recursive fields. Reports S4003 for a cycle that cannot be boxed, and for a cycle
/// across modules, whose headers would have to include each other.
void find_recursive_types(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
