//! Checks the declarations and updates of a program's metrics, as far as their arguments are
//! literals. The runtime has the same rules for all other arguments, and
//! tests/tools/driver/metrics.sh checks that the two agree.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

struct MetricName {
    std::string_view family; ///< The name without the `_total` of a counter.
    Span span;
};

/// Reports P0010 for an invalid or reserved name, label or bucket, and S2001 for an update with the
/// wrong number of label values. Returns the valid names that `owner` declares.
std::vector<MetricName> check_metric_calls(Owner owner, diagnostics::Diagnostics& diagnostics);

/// Reports S0008 for each name that is declared twice. `names` are those of the whole program.
void check_metric_names(std::vector<MetricName> const& names,
                        diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
