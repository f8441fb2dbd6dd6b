#pragma once
// The prepared statements of the PostgreSQL store. On Citus, each of them must run on the server
// that has its bucket and involve no other server. A small change can break that, so run
// `./dev test citus` after any change.

#include <map>
#include <string>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/tables.hpp"

namespace janus::detail {

// Returns the texts of the following statements by their names. Parameters that end in [] are
// arrays.
//
//   read              type[], key[], reader[]
//   adopt             type[], key[], owner, dead owner[]
//   claim_new         type[], key[], owner[]
//   claim             type[], key[], new owner[], former owner[], epoch[], only if dead[]
//   claim_vacant      type[], key[], new owner[], gone owner[], owner to replace if dead[]
//   owners            type[], key[]
//   release           type, key, owner
//   replace, append,  type, key, owner, etag, epoch, write id, revision, stored at, checksum,
//   restore           bytes, next reminder, indexed fields, plain fields
//   replace_all,      as `replace`, with arrays for everything except the owner
//   append_all
//   list              type, key, limit
//   due               from, until, limit
//
// `read` returns owner, etag, epoch, write id, revision, stored at, checksum, bytes, next reminder,
// the position in the arrays, and the indexed and plain fields. It returns the bytes only if the
// reader is the owner or 0.
// `adopt` claims the rows that have no living owner. With buckets, it creates no rows and must be
// told which owners are dead, and `claim` fails wherever "only if dead" is set.
// With buckets, `claim_vacant` takes every owner in its last array for dead.
// `claim_new`, `claim` and `append_all` return the type and key of each row that they have written.
// `replace`, `append` and `restore` return one row if they have written, and `replace_all` returns
// the positions that it has written. Positions count from 1.
// `list` and `due` return whole keys, and all other statements use stored keys (see `StoredKeys`).
std::map<std::string, std::string> statements_for(Tables const& tables);

// Queues one of those statements. A connection prepares it at its first use for these tables.
void queue_statement(Pipeline& server, Tables const& tables, char const* name,
                     std::initializer_list<Pipeline::Value> values);

} // namespace janus::detail
