// A stored checksum is the checksum of a row's bytes, XORed with that of its metadata.

#include "store/hashes.hpp"

#include <array>

#include <boost/endian/conversion.hpp>
#include <zlib.h>

namespace janus::detail {

namespace {

struct Metadata {
    bool has_state;
    std::uint64_t etag;
    std::uint32_t revision;
    RowTime stored_at;
    RowTime next_reminder;
};

// The 32 bits of the result are shifted to the bits 31 to 62, so that damage to the metadata cannot
// cancel a checksum of the bytes. Bit 63 stays clear, because SQL needs a positive number.
std::uint64_t checksum_of_metadata(StoreKey const& key, Metadata const& row)
{
    std::array<std::uint64_t, 6> numbers{row.has_state,
                                         row.etag,
                                         row.revision,
                                         static_cast<std::uint64_t>(row.stored_at.millis()),
                                         static_cast<std::uint64_t>(row.next_reminder.millis()),
                                         key.type.size()};
    for (std::uint64_t& number : numbers) {
        boost::endian::native_to_little_inplace(number);
    }
    std::string_view const bytes(reinterpret_cast<char const*>(numbers.data()), sizeof numbers);
    return (checksum_of(bytes, checksum_of(key.key, checksum_of(key.type))) & 0xFFFF'FFFF) << 31;
}

std::uint64_t checksum_of_number(std::uint64_t number, std::uint64_t before)
{
    boost::endian::native_to_little_inplace(number);
    return checksum_of({reinterpret_cast<char const*>(&number), sizeof number}, before);
}

} // namespace

std::uint64_t checksum_of(std::string_view bytes, std::uint64_t before)
{
    return std::uint64_t{1} << 32 |
           ::crc32_z(before & 0xFFFF'FFFF, reinterpret_cast<Bytef const*>(bytes.data()),
                     bytes.size());
}

std::uint64_t stored_checksum(StoreWrite const& write)
{
    return write.checksum ^
           checksum_of_metadata(write.key, {!write.erase, write.expect_etag + 1, write.revision,
                                            write.stored_at, write.next_reminder});
}

std::uint64_t stored_checksum_of_rewrite(StoreKey const& key, StoreRow const& row)
{
    return row.checksum ^ checksum_of_metadata(key, {/*has_state=*/true, row.etag + 1, row.revision,
                                                     row.stored_at, row.next_reminder});
}

std::uint64_t written_checksum(StoreKey const& key, StoreRow const& row)
{
    if (row.etag == 0 && row.checksum == 0 && !row.has_state) { // the row is only claimed
        return 0;
    }
    return row.checksum ^ checksum_of_metadata(key, {row.has_state, row.etag, row.revision,
                                                     row.stored_at, row.next_reminder});
}

std::uint64_t checksum_of_table(StoreKey const& grain, std::uint32_t tag)
{
    return checksum_of_number(tag, checksum_of(grain.key, checksum_of(grain.type)));
}

// The size of the key reveals a boundary between the key and the value that has moved.
std::int32_t checksum_of_entry(std::uint64_t of_table, std::string_view key, std::string_view value)
{
    return static_cast<std::int32_t>(checksum_of(value, checksum_of(key, of_table ^ key.size())));
}

} // namespace janus::detail
