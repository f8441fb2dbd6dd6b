#pragma once
// A row is retired when its grain has moved to another name of its type. It then counts as never
// written; see docs/internals/renames.md.

#include <cstdint>
#include <janus/store.hpp>

namespace janus::detail {

/// An erased row has no checksum otherwise. An earlier Janus therefore refuses a retired row as
/// damaged, instead of starting its grain from the initial state.
inline constexpr std::uint64_t retired_checksum = 1;

inline bool is_retired(StoreRow const& row)
{
    return !row.has_state && row.checksum == retired_checksum;
}

/// Returns whether the row has a state, or says that its grain was erased.
inline bool is_in_effect(StoreRow const& row)
{
    return row.has_state || (row.etag != 0 && !is_retired(row));
}

} // namespace janus::detail
