// URLs (RFC 3986) and the fields of forms.

#include <algorithm>
#include <charconv>

#include <janus/encoding.hpp>

#include "encoding/uri_reference.hpp"
#include "values/utf8.hpp"

namespace janus {

namespace {

using detail::UriReference;

bool is_unreserved(char byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
           (byte >= '0' && byte <= '9') || std::string_view("-._~").find(byte) != std::string::npos;
}

bool is_beyond_ascii(char byte)
{
    return (byte & 0x80) != 0;
}

template <class Predicate>
std::string percent_encoded(std::string_view text, Predicate needs_encoding)
{
    constexpr std::string_view digits = "0123456789ABCDEF";
    std::string encoded;
    for (char const byte : text) {
        if (needs_encoding(byte)) {
            auto const code = static_cast<unsigned char>(byte);
            encoded += {'%', digits[code >> 4], digits[code & 0xF]};
        } else {
            encoded += byte;
        }
    }
    return encoded;
}

// People and servers write more than the grammar allows, such as `/café` or `?a[]=1`. After the
// host, such a character can only stand for itself, so it is encoded. Spaces, control characters
// and backslashes remain errors, because parsers disagree about what they mean.
std::string with_stray_characters_encoded(std::string_view text)
{
    std::size_t const delimiter = text.find_first_of("/?#");
    bool const has_authority = delimiter != text.npos && text.substr(delimiter).starts_with("//") &&
                               (delimiter == 0 || text[delimiter - 1] == ':');
    std::size_t const path =
        has_authority ? std::min(text.find_first_of("/?#", delimiter + 2), text.size()) : 0;
    return std::string(text.substr(0, path)) + percent_encoded(text.substr(path), [](char byte) {
               return is_beyond_ascii(byte) ||
                      std::string_view("\"<>[]^`{|}").find(byte) != std::string::npos;
           });
}

// The text is never quoted, because a URL may contain a password.
DecodeError url_error(String place, String problem)
{
    return DecodeError{DecodeError::Invalid{std::move(place), std::move(problem)}};
}

// Returns nothing if the digits are a number above 65535.
std::optional<std::uint16_t> port_number(std::string const& digits)
{
    std::uint16_t port = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), port).ec != std::errc()) {
        return std::nullopt;
    }
    return port;
}

std::int64_t default_port(String const& scheme)
{
    if (scheme == "http" || scheme == "ws") {
        return 80;
    }
    if (scheme == "https" || scheme == "wss") {
        return 443;
    }
    return scheme == "ftp" ? 21 : 0;
}

Result<UriReference, DecodeError> read_reference(std::string_view text)
{
    auto const uri = detail::parse_uri_reference(with_stray_characters_encoded(text));
    if (!uri) {
        return url_error({}, "not a URL");
    }
    if (uri->authority) {
        auto const& [userinfo, host, port] = *uri->authority;
        if (port && !port->empty() && !port_number(*port)) {
            return url_error("port", "above 65535");
        }
        // Without its brackets, an "IPvFuture" literal would pass for a host name.
        if (host.starts_with("[v") || host.starts_with("[V")) {
            return url_error("host", "not an IPv6 address");
        }
    }
    return *uri;
}

Result<UriReference, DecodeError> read_absolute(std::string_view text)
{
    auto const uri = read_reference(text);
    if (uri.is_ok() && !uri->scheme) {
        return url_error({}, "not a URL");
    }
    return uri;
}

// An escape must not bring a delimiter or a control character into the name of a server.
bool is_host_name(std::string_view decoded)
{
    return !decoded.empty() && std::ranges::all_of(decoded, [](char byte) {
        return is_unreserved(byte) || is_beyond_ascii(byte) ||
               std::string_view("!$&'()*+,;=").find(byte) != std::string::npos;
    });
}

} // namespace

Result<Url, DecodeError> url_parse(String const& text)
{
    auto const uri = read_absolute(text);
    if (uri.is_error()) {
        return uri.error();
    }
    auto const [userinfo, host, port] = uri->authority.value_or(UriReference::Authority());
    bool const is_ipv6 = host.starts_with('[');
    Url url;
    url.scheme = String(*uri->scheme).to_ascii_lowercase();
    url.user = url_decode(userinfo.value_or(""));
    url.host = is_ipv6 ? String(host.substr(1, host.size() - 2)) : url_decode(host);
    url.port = port && !port->empty() ? *port_number(*port) : default_port(url.scheme);
    url.path = uri->path;
    url.query = uri->query.value_or("");
    url.fragment = uri->fragment.value_or("");
    // The schemes that we know all name a server (for HTTP, see RFC 9110, section 4.2.1).
    if (default_port(url.scheme) != 0 && !is_ipv6 && !is_host_name(url.host)) {
        return url_error("host", host.empty() ? "missing" : "not a host name");
    }
    return url;
}

Result<String, DecodeError> url_join(String const& base, String const& reference)
{
    auto const from = read_absolute(base);
    auto const to = read_reference(reference);
    if (from.is_error() || to.is_error()) {
        return from.is_error() ? from.error() : to.error();
    }
    String joined(detail::uri_text(detail::resolve_uri(*from, *to)));
    // `http:g` is kept as RFC 3986 (5.4.2) resolves it, but an authority must be a valid one.
    if (to->authority || !to->scheme) {
        if (auto const url = url_parse(joined); url.is_error()) {
            return url.error();
        }
    }
    return joined;
}

String url_encode(String const& text)
{
    return percent_encoded(text, [](char byte) { return !is_unreserved(byte); });
}

String url_decode(String const& text)
{
    std::string decoded;
    for (std::string_view rest = text; !rest.empty();) {
        unsigned char byte = 0;
        bool const is_escape =
            rest.size() > 2 && rest[0] == '%' &&
            std::from_chars(rest.data() + 1, rest.data() + 3, byte, 16).ptr == rest.data() + 3;
        decoded += is_escape ? static_cast<char>(byte) : rest[0];
        rest.remove_prefix(is_escape ? 3 : 1);
    }
    return decoded;
}

String url_query(HashMap<String, String> const& fields)
{
    String text;
    for (auto const& [name, value] : fields) {
        text += String(text.is_empty() ? "" : "&") + url_encode(name) + "=" + url_encode(value);
    }
    return text;
}

HashMap<String, String> url_parse_query(String const& text)
{
    HashMap<String, String> fields;
    auto const decoded = [](std::string_view part) -> String {
        return detail::as_utf8(url_decode(String(part).replace("+", " ")));
    };
    for (std::string_view rest = text.view(); !rest.empty();) {
        std::string_view const field = rest.substr(0, rest.find('&'));
        rest.remove_prefix(std::min(field.size() + 1, rest.size()));
        if (std::size_t const mark = field.find('='); !field.empty()) {
            fields.set(decoded(field.substr(0, mark)),
                       mark == field.npos ? String() : decoded(field.substr(mark + 1)));
        }
    }
    return fields;
}

} // namespace janus
