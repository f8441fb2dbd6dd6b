#pragma once
// The reminder scan activates grains whose stored reminder is overdue. It finds the reminders that
// no process has in memory, such as those from before a restart or those of a node that has died.
// It also finds expired rows, which have their expiry time in place of a reminder.
// A row whose outbox is not empty counts as overdue too.

#include <memory>

namespace janus::detail {

class Body;
class GrainHost;

/// Runs `scan` as a service of the runtime, which does not keep the program alive.
void start_background_scan(GrainHost& host, std::unique_ptr<Body> scan);

/// Returns true if some grain type expires. The scan is then needed even with a private store.
bool has_expiring_types(GrainHost const& host);

/// Starts the scan, unless no durable grain type posts, expires or has an `on_reminder` hook. The
/// scan runs until the node stops its grains. Call it once, from any thread.
void start_reminder_scan(GrainHost& host);

} // namespace janus::detail
