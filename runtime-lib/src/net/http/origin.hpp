#pragma once
// The origin of a URL (RFC 6454).

#include <janus/encoding.hpp>

namespace janus::detail {

/// Returns the origin as a browser writes it: in lower case, and without a default port.
std::string origin_of(Url const& url);
/// Returns the origin of a URL that has nothing else but a final slash, or else null.
Option<String> parse_origin(String const& text);
bool is_loopback_name(String const& host);

} // namespace janus::detail
