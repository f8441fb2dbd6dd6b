#pragma once
// The purge deletes the remains of grains from the store, and removes change logs and obsolete
// replies from the rows that stay; see docs/internals/purge.md.

#include <string_view>

#include <janus/store.hpp>

namespace janus::detail {

class GrainHost;

/// The name of the scan's cell.
inline constexpr std::string_view purge_scan_name = "purge";

/// Starts the scan, which runs until the node stops its grains. The store must support purging.
/// Any thread may call it.
void start_purge(GrainHost& host, Store& store);

/// Starts the scan once the store has a candidate. Returns false, and does nothing, if the store
/// cannot report that or the node is in a cluster.
bool try_start_purge_on_demand(GrainHost& host, Store& store);

} // namespace janus::detail
