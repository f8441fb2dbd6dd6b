//! The signatures of the C functions that janusc declares itself.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Reports (S2032) each parameter and result of such a function whose type C does not have,
/// and each annotation that does not fit its type.
void check_c_functions(Program const& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
