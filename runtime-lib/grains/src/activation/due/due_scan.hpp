#pragma once
// The scan activates the grains whose rows are overdue. It finds the due times for which no process
// has an alarm, such as those from before a restart or those of a node that has died.

#include <memory>

namespace janus::detail {

class Body;
class GrainHost;

/// Runs `scan` as a service of the runtime, which does not keep the program alive.
void start_background_scan(GrainHost& host, std::unique_ptr<Body> scan);

/// Returns true if the scan is needed even with a private store.
bool always_needs_scan(GrainHost const& host);

/// Returns true if the program's own code needs the scan. A shared store always needs it, because
/// another version may have left work there.
bool needs_scan(GrainHost const& host);

/// Starts the scan, which runs until the node stops its grains. Call it once, from any thread.
void start_due_scan(GrainHost& host);

} // namespace janus::detail
