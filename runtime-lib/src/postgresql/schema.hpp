#pragma once
// The tables of the PostgreSQL store. A process is identified by a random owner
// number, and counts as alive while its session holds the advisory lock of that number.

#include <cstdint>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/tables.hpp"

namespace janus::detail {

// Makes the transaction wait for other programs that create tables, because IF NOT EXISTS alone
// fails for one of two programs that start together.
void queue_creation_lock(Pipeline& server);
// Returns whether the session's schema has the tables of a store, in any format.
bool has_store(Pipeline& server);
// These two queue the creation of tables that may exist already.
void queue_row_tables(Pipeline& server, Tables tables);
void queue_format(Pipeline& server, std::uint64_t format);
// Creates the tables and columns that are missing, and returns their format version.
std::uint64_t create_tables(Pipeline& server);
// Throws PostgresError if `create_tables` would have to change anything.
void require_tables(Pipeline& server);
inline constexpr std::uint64_t postgresql_format = 1;
// The format of a store in which some program exposes fields.
inline constexpr std::uint64_t postgresql_format_with_views = 2;
// The format of a store on Citus.
inline constexpr std::uint64_t postgresql_format_with_buckets = 3;
// Adds the columns for exposed fields to a table that an older version of Janus has created.
inline constexpr char const* add_field_columns_sql =
    "ALTER TABLE janus_grains ADD COLUMN IF NOT EXISTS indexed_fields jsonb,"
    " ADD COLUMN IF NOT EXISTS plain_fields jsonb";

std::uint64_t new_owner(Pipeline& server);
// Returns another owner number for the same process.
std::uint64_t next_owner(std::uint64_t owner);
// Returns the owner's process id, which may belong to another machine.
std::int64_t process_of(std::uint64_t owner);

} // namespace janus::detail
