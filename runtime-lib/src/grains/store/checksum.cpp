// The CRC-32 of RFC 1952, computed with the slicing method of Kounavis and Berry. zlib has the same
// function, but a program with grains would need that library for nothing else.

#include "store/checksum.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t crc_slice = 16; // bytes in one step; the tables then fit into the L1 cache

struct CrcTables {
    // `of[n][byte]` is the remainder of `byte` followed by n zero bytes.
    std::uint32_t of[crc_slice][256];
};

constexpr CrcTables make_crc_tables()
{
    constexpr std::uint32_t polynomial = 0xEDB8'8320;
    CrcTables tables{};
    for (std::uint32_t byte = 0; byte < 256; ++byte) {
        std::uint32_t remainder = byte;
        for (auto& table : tables.of) {
            for (int bit = 0; bit < 8; ++bit) {
                remainder = (remainder >> 1) ^ (remainder & 1) * polynomial;
            }
            table[byte] = remainder;
        }
    }
    return tables;
}

constexpr CrcTables crc_tables = make_crc_tables();

} // namespace

std::uint64_t checksum_of(std::string_view bytes, std::uint64_t before)
{
    auto const& of = crc_tables.of;
    auto const* at = reinterpret_cast<unsigned char const*>(bytes.data());
    std::size_t left = bytes.size();
    std::uint32_t crc = ~static_cast<std::uint32_t>(before);
    for (; left >= crc_slice; left -= crc_slice, at += crc_slice) {
        crc = of[0][at[15]] ^ of[1][at[14]] ^ of[2][at[13]] ^ of[3][at[12]] ^ of[4][at[11]] ^
              of[5][at[10]] ^ of[6][at[9]] ^ of[7][at[8]] ^ of[8][at[7]] ^ of[9][at[6]] ^
              of[10][at[5]] ^ of[11][at[4]] ^ of[12][at[3] ^ (crc >> 24)] ^
              of[13][at[2] ^ (crc >> 16 & 0xFF)] ^ of[14][at[1] ^ (crc >> 8 & 0xFF)] ^
              of[15][at[0] ^ (crc & 0xFF)];
    }
    for (; left > 0; --left, ++at) {
        crc = of[0][*at ^ (crc & 0xFF)] ^ (crc >> 8);
    }
    return std::uint64_t{1} << 32 | ~crc;
}

} // namespace janus::detail
