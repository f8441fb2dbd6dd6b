#pragma once
// The workload that combines the features of grains; see docs/internals/simulator.md.

#include "plan.hpp"

namespace grain_workload {

/// Runs the plan, and returns one line for each violation. With `is_verbose` it also prints every
/// event. The process must exit afterwards, because a failed world cannot be shut down.
std::string run_workload(Plan const& plan, bool is_verbose);

} // namespace grain_workload
