//! Finds names from a `&mut` pattern that are used after the matched value has been replaced.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Reports S6001 where an assignment in the same function replaces the value. Any other replacement
/// is found at run time, when the name is looked up.
void reject_replaced_subjects(Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
