#pragma once
// The number of the format in which all engines store their tables and rows. Raise it for a change
// that an older reader must not ignore; see docs/reference/compatibility.md.

#include <cstdint>
#include <string_view>

namespace janus::detail {

inline constexpr std::int64_t store_format = 8;

/// Throws StoreError unless `found` is `store_format`. Call it before anything is written to the
/// store. `name` is its address without passwords.
void require_store_format(std::string_view name, std::int64_t found);

} // namespace janus::detail
