//! Finds the code that can recurse and the values that can nest to any depth, so that only those
//! check the stack. Conservative: a call through a function value or a trait counts as a call of
//! every function that could be behind it. Not thread-safe.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Fills in `Program::recursion`. The program must be free of errors.
void find_recursion(Program& program);

} // namespace janus::semantics
