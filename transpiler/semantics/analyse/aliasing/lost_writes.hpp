//! Enforces that a write is never silently lost: reports every write that would go into a copy of
//! the place that the programmer meant (decision 103). Not thread-safe for one program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Reports such writes as S0004, however they are made: by assignment, by a method, or through a
/// `&mut`, slice or `&dyn` argument. Call it once accesses and captures are known.
void reject_lost_writes(Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
