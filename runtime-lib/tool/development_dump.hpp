#pragma once
// Converts the dump of a development store, which is one from before store format 4. No other code
// knows that format; see docs/reference/compatibility.md.

#include <map>

#include <janus/store.hpp>

namespace janus::tool {

/// The number in the last line of such a dump.
inline constexpr std::int64_t development_dump_format = 1;

/// Takes all rows of the dump, and returns them as a dump of the present format would have them.
/// Throws Problem, which names everything that cannot be carried over.
std::map<StoreKey, StoreRow> convert_development_dump(std::map<StoreKey, StoreRow> const& rows);

} // namespace janus::tool
