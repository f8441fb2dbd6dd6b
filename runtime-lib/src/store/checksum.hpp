#pragma once
// The checksum of a row's bytes: CRC-32, and a bit that keeps it from being 0. Any thread.

#include <cstdint>
#include <string_view>

#include <zlib.h>

namespace janus::detail {

// `before` is that of the bytes which these are appended to.
inline std::uint64_t checksum_of(std::string_view bytes, std::uint64_t before = 0)
{
    return std::uint64_t{1} << 32 |
           ::crc32_z(before & 0xFFFF'FFFF, reinterpret_cast<Bytef const*>(bytes.data()),
                     bytes.size());
}

} // namespace janus::detail
