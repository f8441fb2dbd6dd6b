#pragma once
// The checksums of rows and the hashes of their keys.

#include <algorithm>
#include <cstdint>
#include <string_view>

#include <janus/store.hpp>
#include <janus/values/comparison/hash.hpp>

#include "store/grain_thresholds.hpp"
#include "store/runtime_rows.hpp"

namespace janus::detail {

/// Returns the CRC-32 of the bytes with bit 32 set, because 0 means no checksum. To extend a
/// checksum, pass the checksum of the preceding bytes as `before`.
std::uint64_t checksum_of(std::string_view bytes, std::uint64_t before = 0);

/// Returns the deliberately wrong checksum that a row has while a restore adds its entries.
inline std::uint64_t unfinished_checksum_of(std::string_view bytes)
{
    return checksum_of("unfinished", checksum_of(bytes));
}
/// Returns whether the row has that checksum.
inline bool is_restore_unfinished(StoreRow const& row)
{
    return row.checksum == unfinished_checksum_of(row.bytes);
}

/// Returns what an engine keeps in the column `checksum`. It covers the row's key, etag, revision
/// and times too, and whether the row is erased.
std::uint64_t stored_checksum(StoreWrite const& write);
/// Returns the `stored_checksum` for a `RowEdit` that rewrites this row.
std::uint64_t stored_checksum_of_rewrite(StoreKey const& key, StoreRow const& row);
/// Reverses `stored_checksum`, given a row as the engine has read it. If any covered value is
/// damaged, the result is neither 0 nor the checksum of the row's bytes.
std::uint64_t written_checksum(StoreKey const& key, StoreRow const& row);

/// Returns the part of an entry's checksum that covers the table's grain and tag. It reveals an
/// entry that a damaged id or index has put into another table.
std::uint64_t checksum_of_table(StoreKey const& grain, std::uint32_t tag);
/// Returns what an engine keeps in an entry's column `checksum`, which takes four bytes.
std::int32_t checksum_of_entry(std::uint64_t of_table, std::string_view key,
                               std::string_view value);

/// Returns the shard of the grains with this encoded key. Stores depend on the result, so the
/// function must never change.
inline std::size_t shard_of(std::string_view key, std::size_t shard_count)
{
    if (shard_count == 1) {
        return 0;
    }
    // A CRC is linear, so keys with a regular pattern could share some of its bits.
    constexpr std::uint64_t golden_ratio = 0x9E37'79B9'7F4A'7C15;
    return static_cast<std::size_t>((checksum_of(key) * golden_ratio >> 32) * shard_count >> 32);
}

/// Returns the shard of a row. That of a session is the shard of its grain, so that the grain
/// depends on only one server.
inline std::size_t shard_of_row(StoreKey const& row, std::size_t shard_count)
{
    std::string_view key = row.key;
    if (row.type == session_row_type) {
        key.remove_prefix(grain_key_position(key));
    }
    return shard_of(key, shard_count);
}

/// Returns how many rows a scan should read or write at once. A page costs one statement for each
/// shard, so it grows with their number.
inline std::size_t scan_page_rows(std::size_t shard_count)
{
    constexpr std::size_t max_factor = 8; // bounds the memory for the states of a page
    return GrainThresholds::listing_page_size() * std::min(shard_count, max_factor);
}

/// Chooses one of a fixed number of places, in the same way in every run of a simulation. A client
/// can choose keys that collide, so a table that searches among them needs a `SeededHash`.
/// Do not store this hash, because it may differ between builds.
struct StoreKeyHash {
    std::size_t operator()(StoreKey const& key) const noexcept
    {
        std::hash<std::string> const hash;
        return hash(key.key) * 31 + hash(key.type);
    }
};

} // namespace janus::detail
