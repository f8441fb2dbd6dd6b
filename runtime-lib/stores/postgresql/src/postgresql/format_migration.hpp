#pragma once
// Migrates a PostgreSQL store from an earlier format to the present one, in place.

#include <cstdint>
#include <string_view>

#include "postgresql/connection/pipeline.hpp"

namespace janus::detail {

/// Migrates the store in one transaction, and returns the format that it had. That is the present
/// format if another process has just migrated it. `name` is its address without passwords. Throws
/// StoreError while a process of the earlier format is connected, and PostgresError if a statement
/// fails. After either error, close the session.
std::int64_t migrate_postgresql_store(Pipeline& server, std::string_view name, bool has_buckets);

/// Creates `janus_tables` and `janus_entries` in one transaction, unless another program has just
/// done so. Running processes of format 8 neither notice that nor wait. Throws PostgresError.
void add_entry_tables(Pipeline& server, bool has_buckets);

} // namespace janus::detail
