#pragma once
// The checksum of a row is the CRC-32 of its bytes with bit 32 set, because 0 means no checksum.

#include <cstdint>
#include <string_view>

namespace janus::detail {

// To extend a checksum, pass the checksum of the preceding bytes as `before`.
std::uint64_t checksum_of(std::string_view bytes, std::uint64_t before = 0);

} // namespace janus::detail
