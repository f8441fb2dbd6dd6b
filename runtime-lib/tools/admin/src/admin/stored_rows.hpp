#pragma once
// Reads the store for a request handler of the admin port, without owning any row. The tasks throw
// ApiError if the store fails or is slow, and StoreError if it cannot be opened.

#include <vector>

#include <janus/store.hpp>
#include <janus/task.hpp>

#include "delivery/stored_posts.hpp"

namespace janus::detail {

class GrainHost;

struct FoundRow {
    StoreKey key;
    StoreRow row; ///< Its changes are folded into one snapshot.
    bool is_damaged;

    StoredPosts posts() const;
};

/// Yields up to `limit` keys, starting at `from`.
Task<std::vector<StoreKey>> list_stored_keys(GrainHost& host, StoreKey from, std::size_t limit);
/// Yields the keys of up to `limit` rows that have work which is due by `until`, earliest first.
Task<std::vector<StoreKey>> list_due_keys(GrainHost& host, Timestamp until, std::size_t limit);
/// Yields one row for each key, in the same order.
Task<std::vector<FoundRow>> read_stored_rows(GrainHost& host, std::vector<StoreKey> keys);

} // namespace janus::detail
