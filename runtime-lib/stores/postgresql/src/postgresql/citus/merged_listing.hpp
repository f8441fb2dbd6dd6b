#pragma once
// A listing of a store with buckets asks each shard, and merges the results.

#include <vector>

#include "store/batching_store.hpp"

namespace janus::detail {

/// Returns `count` copies of a listing. Once all of them have results, the original gets the first
/// rows of all, or the first failure. Their callbacks must not run at the same time.
std::vector<BatchingStore::Request> split_listing(BatchingStore::Request listing,
                                                  std::size_t count);

} // namespace janus::detail
