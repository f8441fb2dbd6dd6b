// Existing rows and the names of indexes depend on the exact value of the checksum.

#include <catch2.hpp>

#include <boost/crc.hpp>

#include "store/hashes.hpp"

TEST_CASE("a checksum is the CRC-32 of the bytes, however they are split", "[store]")
{
    using janus::detail::checksum_of;
    CHECK(checksum_of("123456789") == 0x1'CBF4'3926);
    std::string bytes;
    boost::crc_32_type expected;
    for (std::size_t size = 0; size < 600; ++size) {
        REQUIRE(checksum_of(bytes.substr(size / 3), checksum_of(bytes.substr(0, size / 3))) ==
                (std::uint64_t{1} << 32 | expected.checksum()));
        bytes += static_cast<char>(size * 37);
        expected.process_bytes(&bytes.back(), 1);
    }
}
