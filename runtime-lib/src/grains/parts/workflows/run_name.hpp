#pragma once
// A restore or a failover can lose a run of a workflow, which its caller then starts again. Other
// services recognise its effects only if `step.id()` is the same as in the lost run, so that id
// must come from nothing but what the two runs have in common.

#include <janus/workflow.hpp>

namespace janus::detail {

/// Returns a name-based UUID (RFC 9562, version 5) for a run that starts at the wall time `now`.
/// Runs that follow each other after an expiry get different names. The result is empty if the type
/// does not allow such names.
String name_of_run(GrainActivation const& grain, void const* input, Duration now);

} // namespace janus::detail
