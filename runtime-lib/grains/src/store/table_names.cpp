#include "store/table_names.hpp"

#include <fmt/format.h>

#include "store/checksum.hpp"

namespace janus::detail {

std::string table_name_of(std::string_view type)
{
    // PostgreSQL cuts a name after 63 bytes, and Citus appends the number of a shard.
    constexpr std::size_t max_label = 24;
    std::string label;
    for (char const byte : type.substr(0, max_label)) {
        char const lower = byte >= 'A' && byte <= 'Z' ? static_cast<char>(byte - 'A' + 'a') : byte;
        label += (lower >= 'a' && lower <= 'z') || (lower >= '0' && lower <= '9') ? lower : '_';
    }
    return fmt::format("grains_{}_{:08x}", label, checksum_of(type) & 0xFFFF'FFFF);
}

} // namespace janus::detail
