//! Detects generic functions and types that instantiate themselves with ever larger type arguments,
//! such as an `f[T]` that calls `f[[T]]`. The C++ compiler would never finish instantiating them.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Reports S2002 for each use that makes a type argument grow in a cycle.
void reject_growing_types(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
