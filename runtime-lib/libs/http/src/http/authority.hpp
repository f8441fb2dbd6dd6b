#pragma once
// The `host[:port]` of a Host header, a request target or an origin (RFC 9110, section 7.2).

#include <optional>
#include <string_view>

namespace janus::detail {

/// Views into the text that was parsed.
struct Authority {
    std::string_view host; ///< A name or an IP address, without the brackets of IPv6.
    std::string_view port; ///< Empty if the text names no port.
};

/// Splits the text into host and port. Returns nothing if the host is empty or malformed, if the
/// port is not a number up to 65535, or if the text has anything else, such as a user or a path.
std::optional<Authority> parse_authority(std::string_view text);

} // namespace janus::detail
