#pragma once
// The origin of a URL (RFC 6454).

#include <janus/encoding.hpp>
#include <janus/http.hpp>

namespace janus::detail {

/// Returns the origin as a browser writes it: in lower case, and without a default port.
std::string origin_of(Url const& url);
/// Returns the origin of a URL that has nothing else but a final slash, or else null.
Option<String> parse_origin(String const& text);
/// Returns whether the origin names the site that the request was sent to (RFC 6454). If the scheme
/// of the request is unknown, both schemes pass, unless a proxy claims to have ended TLS.
bool is_same_origin(HttpRequest const& request, String const& origin);
bool is_loopback_name(String const& host);

} // namespace janus::detail
