//! Checks the declarations and updates of a program's metrics, as far as their arguments are
//! literals. The runtime has the same rules for all other arguments, and tests/driver/metrics.sh
//! checks that the two agree.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Reports P0010 for an invalid or reserved name, label or bucket, S0008 for a name that is
/// declared twice, and S2001 for an update with the wrong number of label values.
void check_metric_calls(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
