#include "store/checksum.hpp"

#include <zlib.h>

namespace janus::detail {

std::uint64_t checksum_of(std::string_view bytes, std::uint64_t before)
{
    return std::uint64_t{1} << 32 |
           ::crc32_z(before & 0xFFFF'FFFF, reinterpret_cast<Bytef const*>(bytes.data()),
                     bytes.size());
}

} // namespace janus::detail
