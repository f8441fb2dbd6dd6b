#pragma once
// The tables and statements of the store in PostgreSQL. A process is known by a random number, and
// is alive as long as its session holds the advisory lock of that number.

#include <cstdint>

#include "store/postgresql/pipeline.hpp"

namespace janus::detail {

// Throws PostgresError behind a pooler in transaction mode, and leaves nothing on its connections.
void reject_transaction_pooler(Pipeline& server, std::string const& url);
// Makes the tables if they are missing; gives the format that they have.
std::uint64_t create_tables(Pipeline& server);
inline constexpr std::uint64_t postgresql_format = 1;

std::uint64_t new_owner(Pipeline& server);
// Of the same process.
std::uint64_t next_owner(std::uint64_t owner);
// The operating system's id, on whichever machine.
std::int64_t process_of(std::uint64_t owner);

// Takes the lock of this number, and ends the session that has it: a server does not notice that
// the client of a waiting statement has gone.
void queue_session_takeover(Pipeline& server, std::uint64_t number);
// Ends the owner's earlier session, so that nothing it was sent can still land, and prepares:
//   read                   arrays: type, key, reader
//   adopt                  arrays: type, key; owner
//   claim                  arrays: type, key, owner, former owner, epoch, whether that is spared if
//                          it lives; gives type and key of those it has got
//   release                type, key, owner
//   replace, append        type, key, owner, etag, epoch, write id, revision, stored at, checksum,
//                          bytes, next reminder
//   replace_all            the same as arrays, but for the owner; gives the places written, from 1
//   list                   type, key, limit
//   due                    from, until, limit
// `adopt` claims what has no living owner. `read` gives owner, etag, epoch, write id, revision,
// stored at, checksum, bytes (if the reader is the owner, or 0), next reminder and place. `replace`
// and `append` give one row if they wrote. Throws PostgresError, also for a server that may lose
// commits.
void begin_session(Pipeline& server, std::uint64_t owner);
// Until the synchronous standbys have all that was committed. A commit that was waiting for them
// when its session ended can be read, though a failover would lose it.
void wait_for_standbys(Pipeline& server, std::uint64_t owner);
// Rises when a standby is promoted, which ends every connection.
std::uint64_t timeline_of(Pipeline& server);

} // namespace janus::detail
