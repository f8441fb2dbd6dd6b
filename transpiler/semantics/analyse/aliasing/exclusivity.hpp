//! Checks the references that stay in use while other code runs, and reports the overlapping
//! accesses that cannot be given their obvious meaning (decision 102). Not thread-safe for one
//! program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Reports S3010 to S3012 and W0020, and sets `Local::is_disturbed`. Needs
/// `find_indirect_accesses` to have run.
void check_exclusivity(Program const& program, Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
