#pragma once
// The tables and statements of the PostgreSQL store. A process is identified by a random owner
// number, and counts as alive while its session holds the advisory lock of that number.

#include <cstdint>

#include "postgresql/pipeline.hpp"

namespace janus::detail {

// Makes the transaction wait for other programs that create tables, because IF NOT EXISTS alone
// fails for one of two programs that start together.
void queue_creation_lock(Pipeline& server);
// Creates the tables and columns that are missing, and returns their format version.
std::uint64_t create_tables(Pipeline& server);
// Throws PostgresError if `create_tables` would have to change anything.
void require_tables(Pipeline& server);
inline constexpr std::uint64_t postgresql_format = 1;
// The format of a store in which some program exposes fields.
inline constexpr std::uint64_t postgresql_format_with_views = 2;
// Adds the columns for exposed fields to a table that an older version of Janus has created.
inline constexpr char const* add_field_columns_sql =
    "ALTER TABLE janus_grains ADD COLUMN IF NOT EXISTS indexed_fields jsonb,"
    " ADD COLUMN IF NOT EXISTS plain_fields jsonb";

std::uint64_t new_owner(Pipeline& server);
// Returns another owner number for the same process.
std::uint64_t next_owner(std::uint64_t owner);
// Returns the owner's process id, which may belong to another machine.
std::int64_t process_of(std::uint64_t owner);

// Queues the preparation of the following statements. Call it once for each connection, because a
// pooler may end a connection that prepares a name twice. Parameters that end in [] are arrays.
//
//   read              type[], key[], reader[]
//   adopt             type[], key[], owner
//   claim             type[], key[], new owner[], former owner[], epoch[], only if dead[]
//   release           type, key, owner
//   replace, append,  type, key, owner, etag, epoch, write id, revision, stored at, checksum,
//   restore           bytes, next reminder, indexed fields, plain fields
//   replace_all       as `replace`, with arrays for everything except the owner
//   list              type, key, limit
//   due               from, until, limit
//
// `read` returns owner, etag, epoch, write id, revision, stored at, checksum, bytes, next reminder,
// the position in the arrays, and the indexed and plain fields. It returns the bytes only if the
// reader is the owner or 0.
// `adopt` claims the rows that have no living owner. `claim` returns the type and key of each row
// that it has claimed. `replace`, `append` and `restore` return one row if they have written, and
// `replace_all` returns the positions that it has written. Positions count from 1.
// `list` and `due` return whole keys, and all other statements use stored keys (see `StoredKeys`).
void prepare_statements(Pipeline& server);
// Waits until the synchronous standbys have everything that was committed. This is needed because a
// commit whose session ended while it waited for them is visible, although a failover would lose
// it.
void wait_for_standbys(Pipeline& server, std::uint64_t owner);

} // namespace janus::detail
