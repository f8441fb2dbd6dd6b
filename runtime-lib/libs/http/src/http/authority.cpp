#include "http/authority.hpp"

#include <charconv>
#include <cstdint>

#include "transport/ip_address.hpp"

namespace janus::detail {

namespace {

template <class Number> bool is_whole_number(std::string_view text, int base)
{
    Number number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
    return error == std::errc() && end == text.data() + text.size();
}

// The `reg-name` of RFC 3986, but without the comma, which results from merging two Host headers.
bool is_host_name(std::string_view name)
{
    constexpr std::string_view punctuation = ".-_~!$&'()*+;=";
    for (std::size_t at = 0; at < name.size(); ++at) {
        char const one = name[at];
        bool const is_plain = (one >= '0' && one <= '9') || (one >= 'a' && one <= 'z') ||
                              (one >= 'A' && one <= 'Z') || punctuation.find(one) != name.npos;
        if (!is_plain && !(one == '%' && at + 2 < name.size() &&
                           is_whole_number<std::uint8_t>(name.substr(at + 1, 2), 16))) {
            return false;
        }
    }
    return !name.empty();
}

} // namespace

std::optional<Authority> parse_authority(std::string_view text)
{
    Authority parts{text, {}};
    if (std::size_t const colon = text.rfind(':'); colon != text.npos && !text.ends_with(']')) {
        parts = {text.substr(0, colon), text.substr(colon + 1)};
    }
    if (!parts.port.empty() && !is_whole_number<std::uint16_t>(parts.port, 10)) {
        return std::nullopt;
    }
    if (!parts.host.starts_with('[') || !parts.host.ends_with(']')) {
        return is_host_name(parts.host) ? std::optional(parts) : std::nullopt;
    }
    parts.host = parts.host.substr(1, parts.host.size() - 2);
    bool const is_ipv6 = parts.host.find(':') != text.npos && IpAddress::parse(parts.host);
    return is_ipv6 ? std::optional(parts) : std::nullopt;
}

} // namespace janus::detail
