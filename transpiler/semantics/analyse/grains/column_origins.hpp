//! Finds out what decides the value of each exposed field in a stored row, so that a version of the
//! program never uses a column that another version has computed differently.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Sets `origin` and `stored_as` of each `ExposedField`. The program must have no errors, and
/// `Migration::writes` and `retypes` must be known. The origin is 0 for a field that starts at zero
/// or empty, and is changed by no schema migration.
void find_column_origins(Program& program);

} // namespace janus::semantics
