//! Finds the place at which `main` has set the module-level variables that actors use. The work
//! that grains resume from their store waits for that place. See docs/internals/quarantine.md.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Adds calls of `janus::release_recovered_work` to `main` and to the functions in which it stays,
/// unless `main` sets no such variable.
void mark_end_of_startup(Program& program, TypeRef void_type);

/// Returns whether `mark_end_of_startup` has added a call for this `main`.
bool has_end_of_startup(Function const& main);

} // namespace janus::semantics
