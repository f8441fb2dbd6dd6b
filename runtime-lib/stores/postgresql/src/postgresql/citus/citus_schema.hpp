#pragma once
// Creates the tables of a store on Citus, and refuses the setups on which it could lose writes. All
// functions throw PostgresError. See docs/internals/citus.md.

#include <cstdint>

#include "postgresql/connection/session.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

/// Citus calls a primary and its standbys a group, and gives the coordinator this number.
inline constexpr std::uint64_t coordinator_group = 0;

/// Returns whether the database has the extension.
bool has_citus(Pipeline& server);
/// Throws if the server is a worker.
void require_coordinator(Pipeline& server);
/// Creates a store with buckets. It does nothing if Citus has no worker, or if another program has
/// just created the store.
void create_distributed_tables(Session& session, RestoreMark mark);
/// Throws if Citus has distributed any table of a store without buckets.
void refuse_distributed_tables(Pipeline& server);
/// Throws unless the server is the primary of `group`, runs a tested version of Citus, and has no
/// asynchronous standby. Unless `coordinator` is null, the server must have recorded that address
/// for its coordinator. Returns whether its commits wait for a standby.
bool verify_citus_server(Session& session, std::uint64_t group, Endpoint const* coordinator);

} // namespace janus::detail
