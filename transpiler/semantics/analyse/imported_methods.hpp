//! A method belongs to its type, so the checker finds it in any module. Code can only call it
//! directly if its module imports the module of the `impl`.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Reports (S4004) each direct call of a method whose module the caller's module does not import,
/// not even indirectly. Calls through a bound or a `&dyn` need no import.
void check_imported_methods(Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
