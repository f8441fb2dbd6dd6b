#pragma once
// The tables of the PostgreSQL store. A process is identified by a random owner
// number, and counts as alive while its session holds the advisory lock of that number.

#include <cstdint>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/tables.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

// Makes the transaction wait for other programs that create tables, because IF NOT EXISTS alone
// fails for one of two programs that start together.
void queue_creation_lock(Pipeline& server);
// Returns whether the session's schema has the tables of a store, in any format, even if some
// of them were dropped.
bool has_store(Pipeline& server);
// These two queue the creation of tables that may exist already.
void queue_row_tables(Pipeline& server, Tables tables);
void queue_format(Pipeline& server, RestoreMark mark);
void queue_format_row(Pipeline& server, RestoreMark mark);
// Returns whether all tables of an existing store were emptied, as a test suite does between runs.
bool is_emptied_store(Pipeline& server);
// Creates a store without buckets, unless another program has just created the store.
void create_tables(Pipeline& server, RestoreMark mark = no_restore);
// Throws PostgresError if there is no store or a type's table is missing, and StoreError if the
// store has another format.
void require_tables(Pipeline& server, std::string_view name);
// Returns whether the store was created for Citus.
bool has_bucket_column(Pipeline& server);

std::uint64_t new_owner(Pipeline& server);
// Returns another owner number for the same process.
std::uint64_t next_owner(std::uint64_t owner);
// Returns the owner's process id, which may belong to another machine.
std::int64_t process_of(std::uint64_t owner);

} // namespace janus::detail
