#pragma once
// The checksum of a row is the CRC-32 of its bytes with bit 32 set, because 0 means no checksum.

#include <cstdint>
#include <string_view>

#include <janus/store.hpp>

namespace janus::detail {

// To extend a checksum, pass the checksum of the preceding bytes as `before`.
std::uint64_t checksum_of(std::string_view bytes, std::uint64_t before = 0);

/// Returns what an engine keeps in the column `checksum`. It covers the row's key, etag, revision
/// and times too, and whether the row is erased.
std::uint64_t stored_checksum(StoreWrite const& write);
/// Returns the same for a `RowEdit` that rewrites this row.
std::uint64_t stored_checksum_of_rewrite(StoreKey const& key, StoreRow const& row);
/// Reverses `stored_checksum`, given a row as the engine has read it. If any covered value is
/// damaged, the result is neither 0 nor the checksum of the row's bytes.
std::uint64_t written_checksum(StoreKey const& key, StoreRow const& row);

} // namespace janus::detail
