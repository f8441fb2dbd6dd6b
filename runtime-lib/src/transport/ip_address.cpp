#include "transport/ip_address.hpp"

#include <arpa/inet.h>

namespace janus::detail {

namespace {

constexpr std::string_view ipv4_mapping = "::ffff:";

bool is_ipv4_text(std::string_view text)
{
    return text.find(':') == text.npos;
}

} // namespace

std::optional<IpAddress> IpAddress::parse(std::string_view text)
{
    std::string const ipv6 = std::string(is_ipv4_text(text) ? ipv4_mapping : "").append(text);
    IpAddress address;
    if (text.find('\0') != text.npos ||
        ::inet_pton(AF_INET6, ipv6.c_str(), address.bytes_.data()) != 1) {
        return std::nullopt;
    }
    return address;
}

} // namespace janus::detail
