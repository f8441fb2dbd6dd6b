#pragma once
// After a program has been rolled back, this finds a field of its state that a newer revision has
// dropped. It compares the schemas in the store, because the row cannot reveal a dropped field of
// the elements of an empty collection.

#include <janus/store.hpp>

namespace janus::detail {

// `field` is the first dropped field, such as `lines.price`. It is empty if there is none, or if
// the store lacks that schema. `failure.status` is `done` unless the store has failed. The callback
// runs on the same threads as the store's callbacks.
using FoundDropped = std::function<void(std::string field, LoadResult failure)>;
void find_dropped_field(Store& store, std::string_view type, std::uint32_t revision,
                        FoundDropped done);

} // namespace janus::detail
