#pragma once
// PostgreSQL's index refuses entries of more than about 2,700 bytes. The row of a longer key is
// therefore stored under a prefix of the key followed by the key's SHA-256 hash. The whole key is
// kept in `janus_changes`, under the reserved empty type (decision 129).

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/tables.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

/// The size up to which a key is stored as it is. It leaves 200 bytes for the name of the type.
inline constexpr std::size_t max_plain_key = 2'400;

/// Holds the columns `type` and `key` of a row.
using StoredKey = std::pair<std::string_view, std::string_view>;

/// Knows the keys under which the rows of some requests are stored.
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

} // namespace janus::detail
