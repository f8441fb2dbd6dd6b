#pragma once
// The reminder scan activates grains whose stored reminder is overdue. It finds the reminders that
// no process has in memory, such as those from before a restart or those of a node that has died.

namespace janus::detail {

class GrainHost;

/// Starts the scan, unless the program has no durable grain type with an `on_reminder` hook. The
/// scan runs until the node stops its grains. Call it once, from any thread.
void start_reminder_scan(GrainHost& host);

} // namespace janus::detail
