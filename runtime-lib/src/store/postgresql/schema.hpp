#pragma once
// The tables and statements of the PostgreSQL store. A process is identified by a random owner
// number, and counts as alive while its session holds the advisory lock of that number.

#include <cstdint>

#include "store/postgresql/pipeline.hpp"

namespace janus::detail {

// Throws PostgresError if the URL leads to a pooler in transaction mode. The check leaves no state
// on the pooler's connections.
void reject_transaction_pooler(Pipeline& server, std::string const& url);
// Creates the tables if they are missing, and returns their format version.
std::uint64_t create_tables(Pipeline& server);
inline constexpr std::uint64_t postgresql_format = 1;

std::uint64_t new_owner(Pipeline& server);
// Returns another owner number for the same process.
std::uint64_t next_owner(std::uint64_t owner);
// Returns the owner's process id, which may belong to another machine.
std::int64_t process_of(std::uint64_t owner);

// Terminates the session that holds the lock of this number, and takes the lock. That session may
// linger, because a server does not notice that the client of a waiting statement has gone.
void queue_session_takeover(Pipeline& server, std::uint64_t number);
// Terminates the owner's previous session, so that none of its writes can still succeed, and
// prepares the following statements. Parameters that end in [] are arrays.
//
//   read              type[], key[], reader[]
//   adopt             type[], key[], owner
//   claim             type[], key[], new owner[], former owner[], epoch[], only if dead[]
//   release           type, key, owner
//   replace, append,  type, key, owner, etag, epoch, write id, revision, stored at, checksum,
//   restore           bytes, next reminder
//   replace_all       as `replace`, with arrays for everything except the owner
//   list              type, key, limit
//   due               from, until, limit
//
// `read` returns owner, etag, epoch, write id, revision, stored at, checksum, bytes, next reminder
// and the position in the arrays. It returns the bytes only if the reader is the owner or 0.
// `adopt` claims the rows that have no living owner. `claim` returns the type and key of each row
// that it has claimed. `replace`, `append` and `restore` return one row if they have written, and
// `replace_all` returns the positions that it has written. Positions count from 1.
//
// Throws PostgresError, also if the server is configured in a way that can lose commits.
void begin_session(Pipeline& server, std::uint64_t owner);
// Waits until the synchronous standbys have everything that was committed. This is needed because a
// commit whose session ended while it waited for them is visible, although a failover would lose
// it.
void wait_for_standbys(Pipeline& server, std::uint64_t owner);
// Returns the server's timeline. It rises when a standby is promoted, which ends every connection.
std::uint64_t timeline_of(Pipeline& server);

} // namespace janus::detail
