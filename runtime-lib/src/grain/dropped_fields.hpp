#pragma once
// After a rollback: the fields of this program's state that a newer revision no longer has, by the
// schemas in the store. A row does not tell, where they lie in a collection that is empty.

#include <janus/store.hpp>

namespace janus::detail {

// `field` is the first, such as `lines.price`; empty if there is none, or no such schema. Unless
// `failure.status` is `done` the store has failed. Called as a store's callbacks are.
using FoundDropped = std::function<void(std::string field, LoadResult failure)>;
void find_dropped_field(Store& store, std::string_view type, std::uint32_t revision,
                        FoundDropped done);

} // namespace janus::detail
