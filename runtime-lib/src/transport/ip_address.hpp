#pragma once
// IP addresses as values.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace janus::detail {

/// An IPv4 or IPv6 address. `10.0.0.1` and `::ffff:10.0.0.1` are the same address.
class IpAddress {
public:
    /// Parses an address without brackets, zone or port. Returns nothing for any other text.
    static std::optional<IpAddress> parse(std::string_view text);

private:
    std::array<std::uint8_t, 16> bytes_{}; // in network order; IPv4 is mapped into IPv6
};

} // namespace janus::detail
