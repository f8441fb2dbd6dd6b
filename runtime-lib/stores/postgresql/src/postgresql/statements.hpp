#pragma once
// The prepared statements of the PostgreSQL store, and the keys under which it stores rows. On
// Citus, each statement must run on the server that has its bucket and involve no other server. A
// small change can break that, so run `./dev test citus` after any change.

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/schema.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

/// The size up to which a key is stored as it is. It leaves 200 bytes for the name of the type.
inline constexpr std::size_t max_plain_key = 2'400;

/// Holds the columns `type` and `key` of a row.
using StoredKey = std::pair<std::string_view, std::string_view>;

/// Knows the keys under which the rows of some requests are stored. PostgreSQL's index refuses
/// entries of more than about 2,700 bytes. The row of a longer key is therefore stored under a
/// prefix of the key followed by the key's SHA-256 hash. The whole key is kept in `janus_changes`,
/// under the reserved empty type (decision 129).
class StoredKeys {
public:
    using Request = BatchingStore::Request;

    /// Has the server hash the long keys among `requests`, and does nothing if there are none.
    /// Throws PostgresError.
    void look_up(Pipeline& server, BatchingStore::Requests requests);
    /// Returns a view of the stored key. The key of a listing is returned as it is.
    StoredKey of(Request const& request) const;
    /// Queues a statement that stores the whole key, if `request` may be the first write under a
    /// shortened key. Returns whether it has queued one.
    bool queue_whole_key(Pipeline& server, Tables tables, Request const& request) const;

private:
    std::map<StoreKey, std::string> shortened_;
};

/// Holds the stored keys of some requests as two parameters of a statement.
struct KeyArrays {
    KeyArrays(StoredKeys const& stored, std::span<BatchingStore::Request* const> requests);

    Pipeline::Array types{Pipeline::Array::text};
    Pipeline::Array keys{Pipeline::Array::bytea};
};

/// Returns an SQL expression for the whole key of a row of `janus_grains` that has the alias `g`.
/// It must pass through `Tables::sql`.
std::string whole_key_sql();
/// Returns an SQL expression for the key under which the row with the key `whole` is stored.
std::string stored_key_sql(std::string_view whole);

// Returns the texts of the following statements by their names. Parameters that end in [] are
// arrays.
//
//   read              type[], key[], reader[], max bytes[]
//   read_vacant       type[], key[], reader[], max bytes[], former owner[]
//   adopt             type[], key[], owner, dead owner[]
//   claim_new         type[], key[], owner[]
//   claim             type[], key[], new owner[], former owner[], epoch[], only if dead[]
//   claim_vacant      type[], key[], new owner[], gone owner[], owner to replace if dead[]
//   owners            type[], key[]
//   release           type, key, owner
//   replace, append   type, key, owner, etag, epoch, write id, revision, stored at, checksum,
//                     bytes, next reminder, indexed fields, plain fields, and the owner and write
//                     id of a WriteClaim or null
//   replace_all,      as `replace`, with arrays for everything except the owner; the last two may
//   append_all,       be empty
//   insert_all
//   replace_groups,   as `replace`, with arrays for everything
//   append_groups
//   list              type, key, limit
//   due               from, until, limit
//
// `read` returns owner, etag, epoch, write id, revision, stored at, checksum, bytes, next reminder,
// the position in the arrays, the indexed and plain fields, the time of the last deletion, and the
// size of the bytes. It returns the bytes, the fields and the size only if the reader is the owner
// or 0, and only the size if that exceeds "max bytes". `read_vacant` returns those of the former
// owners too, and fails during a restore.
// `adopt` claims the rows that have no living owner. With buckets, it creates no rows and must be
// told which owners are dead, and `claim` fails wherever "only if dead" is set.
// With buckets, `claim_vacant` takes every owner in its last array for dead.
// `claim_new`, `claim`, `append_all` and `insert_all` return the type and key of each row that they
// have written. `replace` and `append` return one row if they have written, and `replace_all`
// returns the positions that it has written. Positions count from 1. `replace_groups` and
// `append_groups` fail their transaction unless they have written every row. `list` and `due`
// return whole keys, and all other statements use stored keys (see `StoredKeys`).
std::map<std::string, std::string> statements_for(Tables const& tables);

/// Returns whether `replace_groups` or `append_groups` has failed because of a row's condition.
bool is_conflict_in_group(PostgresError const& error);

/// Queues one of those statements. A connection prepares it at its first use for these tables.
void queue_statement(Pipeline& server, Tables const& tables, char const* name,
                     std::initializer_list<Pipeline::Value> values);

} // namespace janus::detail
