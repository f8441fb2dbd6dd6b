#pragma once
// The backfill brings the store up to date with the fields that the program exposes. It creates the
// indexes and the SQL views, and computes the columns of the rows that another version of the
// program, or a tool, has written. docs/internals/queries.md describes it.

namespace janus::detail {

class GrainHost;

/// Starts the backfill of the grain types that expose fields. It works on a type while this node
/// scans the type's reminders, and ends when the node stops its grains. Call it once, from any
/// thread.
void start_backfills(GrainHost& host);

} // namespace janus::detail
