#pragma once
// The checksum of a row is the CRC-32 of its bytes with bit 32 set, because 0 means no checksum.

#include <cstdint>
#include <string_view>

#include <zlib.h>

namespace janus::detail {

// To extend a checksum, pass the checksum of the preceding bytes as `before`.
inline std::uint64_t checksum_of(std::string_view bytes, std::uint64_t before = 0)
{
    return std::uint64_t{1} << 32 |
           ::crc32_z(before & 0xFFFF'FFFF, reinterpret_cast<Bytef const*>(bytes.data()),
                     bytes.size());
}

} // namespace janus::detail
