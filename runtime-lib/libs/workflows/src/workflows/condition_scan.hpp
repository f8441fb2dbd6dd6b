#pragma once
// A new version of the program may have a condition that is true for a workflow which is waiting,
// and which nothing else would activate. This scan makes such workflows test their conditions.

namespace janus::detail {

class GrainHost;

/// Starts a scan for each grain type that has `step.until`. It makes a pass when this node begins
/// to scan the type's reminders, and after each change of the membership, because the version of
/// any host may have changed then. Without a cluster it repeats the pass for new rows. It ends when
/// the node stops its grains. Call it once.
void start_condition_scans(GrainHost& host);

} // namespace janus::detail
