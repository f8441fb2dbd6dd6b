//! Makes sure that a module-level variable is initialised before its first use. The variables of a
//! module are sorted by their dependencies. Where that proves nothing, because of an indirect call
//! or because modules see each other, the first use initialises the variable.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Sorts the values of each module so that each comes after the values that it reads, directly or
/// through calls. Reports a certain cycle, and an initialiser that needs a running node.
void order_globals(Program& program, diagnostics::Diagnostics& diagnostics);

/// Sets `Global::is_on_demand`. Call it after a check of the whole program.
void find_on_demand_globals(Program& program);

} // namespace janus::semantics
