//! Checks all bodies of a program.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Checks every body and every initial value, and removes the statements with errors. It moves the
/// diagnostics of `environment` into the findings of the bodies.
void check_all_bodies(Environment& environment, Declarations const& declarations);

} // namespace janus::semantics
