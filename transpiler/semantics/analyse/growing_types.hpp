//! Generic functions and types that need themselves with ever larger types, `f[[T]]` for `f[T]`:
//! C++ would never end making them. S2002. Pure but for the diagnostics.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

void reject_growing_types(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
