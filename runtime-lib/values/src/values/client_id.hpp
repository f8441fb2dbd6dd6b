#pragma once
// ClientId names the party on the network that a share of a limited resource is charged to.

#include <cstdint>
#include <string>

#include <fmt/format.h>

namespace janus::detail {

/// An IPv4 address, or the first 64 bits of an IPv6 address, because a host may choose the other
/// bits freely. The default value stands for all work whose client is unknown.
class ClientId {
public:
    ClientId() = default;
    /// These take numbers whose most significant byte is the first byte of the address.
    static ClientId of_ipv4(std::uint32_t address) { return ClientId(ipv4_mark | address); }
    static ClientId of_ipv6(std::uint64_t prefix) { return ClientId(prefix); }

    /// Returns the /48 prefix of an IPv6 client, which is what a provider may give to one customer.
    /// An IPv4 address is a site of its own.
    ClientId site() const { return is_ipv4() ? *this : ClientId(bits_ >> 16 << 16); }

    /// Returns the IPv4 address, or a prefix such as `2001:db8:0:1::/64`.
    std::string text() const
    {
        auto const part = [this](int shift, unsigned mask) { return bits_ >> shift & mask; };
        return is_ipv4() ? fmt::format("{}.{}.{}.{}", part(24, 0xFF), part(16, 0xFF), part(8, 0xFF),
                                       part(0, 0xFF))
                         : fmt::format("{:x}:{:x}:{:x}:{:x}::/64", part(48, 0xFFFF),
                                       part(32, 0xFFFF), part(16, 0xFFFF), part(0, 0xFFFF));
    }

    friend auto operator<=>(ClientId, ClientId) = default;

private:
    // As an IPv6 prefix this would be a multicast address, which never sends.
    static constexpr std::uint64_t ipv4_mark = 0xFFFF'FFFF'0000'0000;

    explicit ClientId(std::uint64_t bits) : bits_(bits) {}
    bool is_ipv4() const { return (bits_ & ipv4_mark) == ipv4_mark; }

    std::uint64_t bits_ = 0;
};

} // namespace janus::detail
