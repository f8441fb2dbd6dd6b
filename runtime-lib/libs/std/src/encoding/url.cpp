// Parses, resolves and escapes URLs, and encodes query strings. The first part follows the grammar
// of URI references in RFC 3986 strictly. The second builds the `url_` functions on it, and adds
// what programs need in practice.

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>

#include <arpa/inet.h>

#include <janus/encoding.hpp>
#include <janus/url.hpp>
#include <janus/values/text/characters.hpp>

#include "values/utf8.hpp"

namespace janus {

// -- URI references

namespace {

/// The components of a URL or of a relative reference, as they were written: nothing is decoded or
/// normalized. An absent component differs from an empty one, as `/a` differs from `/a?`.
struct UriReference {
    struct Authority {
        std::optional<std::string> userinfo;
        std::string host; // an IP literal keeps its brackets
        std::optional<std::string> port;
    };

    std::optional<std::string> scheme;
    std::optional<Authority> authority;
    std::string path;
    std::optional<std::string> query;
    std::optional<std::string> fragment;
};

constexpr std::string_view uri_digits = "0123456789";
constexpr std::string_view uri_hex_digits = "0123456789abcdefABCDEF";

bool is_among(char byte, std::string_view set)
{
    return set.find(byte) != set.npos;
}

bool has_only(std::string_view text, std::string_view set)
{
    return text.find_first_not_of(set) == text.npos;
}

bool is_letter_or_digit(char byte)
{
    return characters::is_ascii_alphanumeric(static_cast<unsigned char>(byte));
}

// Returns whether the text has only `unreserved`, `sub-delims`, `pct-encoded` and `delimiters`.
bool is_component(std::string_view text, std::string_view delimiters)
{
    for (std::size_t at = 0; at < text.size(); ++at) {
        char const byte = text[at];
        bool const is_escape =
            byte == '%' && at + 2 < text.size() && has_only(text.substr(at + 1, 2), uri_hex_digits);
        if (!is_escape && !is_letter_or_digit(byte) && !is_among(byte, "-._~!$&'()*+,;=") &&
            !is_among(byte, delimiters)) {
            return false;
        }
    }
    return true;
}

bool is_scheme(std::string_view text)
{
    return !text.empty() && characters::is_ascii_alphabetic(static_cast<unsigned char>(text[0])) &&
           std::ranges::all_of(
               text, [](char byte) { return is_letter_or_digit(byte) || is_among(byte, "+-."); });
}

// Checks what is between the brackets of an `IP-literal`.
bool is_ip_literal(std::string_view text)
{
    if (text.find_first_of(std::string_view("%\0", 2)) != text.npos) {
        return false;
    }
    if (text.starts_with('v') || text.starts_with('V')) { // IPvFuture
        std::size_t const dot = text.find('.');
        return dot != text.npos && dot > 1 && dot + 1 < text.size() &&
               has_only(text.substr(1, dot - 1), uri_hex_digits) &&
               is_component(text.substr(dot + 1), ":");
    }
    in6_addr address{};
    return ::inet_pton(AF_INET6, std::string(text).c_str(), &address) == 1;
}

bool is_authority(UriReference::Authority const& authority)
{
    std::string_view const host = authority.host;
    bool const is_host = host.starts_with('[') && host.ends_with(']')
                             ? is_ip_literal(host.substr(1, host.size() - 2))
                             : is_component(host, "");
    return is_host && is_component(authority.userinfo.value_or(""), ":") &&
           has_only(authority.port.value_or(""), uri_digits);
}

// Removes the first `delimiter` and the rest from `text`, and returns that rest.
std::optional<std::string> cut_off(std::string_view& text, char delimiter)
{
    std::size_t const at = text.find(delimiter);
    if (at == text.npos) {
        return std::nullopt;
    }
    std::string rest(text.substr(at + 1));
    text = text.substr(0, at);
    return rest;
}

// The first `@` ends the userinfo, and a colon outside of brackets begins the port.
UriReference::Authority split_authority(std::string_view text)
{
    UriReference::Authority authority;
    if (std::size_t const at = text.find('@'); at != text.npos) {
        authority.userinfo = text.substr(0, at);
        text.remove_prefix(at + 1);
    }
    std::size_t const colon = text.find(':', text.starts_with('[') ? text.find(']') : 0);
    authority.host = text.substr(0, colon);
    if (colon != text.npos) {
        authority.port = text.substr(colon + 1);
    }
    return authority;
}

// RFC 3986, section 5.2.4.
std::string remove_dot_segments(std::string_view input)
{
    std::string output;
    while (!input.empty()) {
        std::string_view const segment = input.substr(0, input.find('/', 1));
        input.remove_prefix(segment.size());
        if (segment == "." || segment == "..") {
            input.remove_prefix(input.empty() ? 0 : 1);
        } else if (segment == "/." || segment == "/..") {
            if (segment == "/..") {
                std::size_t const last = output.rfind('/');
                output.resize(last == output.npos ? 0 : last);
            }
            if (input.empty()) {
                output += '/';
            }
        } else {
            output += segment;
        }
    }
    return output;
}

// RFC 3986, section 5.2.3.
std::string merge_paths(UriReference const& base, std::string const& relative_path)
{
    if (base.authority && base.path.empty()) {
        return '/' + relative_path;
    }
    return base.path.substr(0, base.path.rfind('/') + 1) + relative_path;
}

// Splits `text` into its components. Returns nothing unless all of `text` matches the grammar of
// RFC 3986, section 4.1. It splits as in appendix B, and checks each component by appendix A.
std::optional<UriReference> parse_uri_reference(std::string_view text)
{
    UriReference uri;
    uri.fragment = cut_off(text, '#');
    uri.query = cut_off(text, '?');
    // The first segment of a relative path has no colon, so a colon there always ends a scheme.
    if (std::size_t const colon = text.find(':'); colon < text.find('/')) {
        uri.scheme = text.substr(0, colon);
        text.remove_prefix(colon + 1);
    }
    if (text.starts_with("//")) {
        std::size_t const path = std::min(text.find('/', 2), text.size());
        uri.authority = split_authority(text.substr(2, path - 2));
        text.remove_prefix(path);
    }
    uri.path = text;
    bool const is_valid = (!uri.scheme || is_scheme(*uri.scheme)) &&
                          (!uri.authority || is_authority(*uri.authority)) &&
                          is_component(uri.path, ":@/") &&
                          is_component(uri.query.value_or(""), ":@/?") &&
                          is_component(uri.fragment.value_or(""), ":@/?");
    return is_valid ? std::optional(std::move(uri)) : std::nullopt;
}

// Returns the target of `reference` by the strict algorithm of RFC 3986, section 5.2. `base` must
// have a scheme.
UriReference resolve_uri(UriReference const& base, UriReference reference)
{
    UriReference target = std::move(reference);
    bool const is_relative = !target.scheme && !target.authority;
    if (!target.scheme) {
        target.scheme = base.scheme;
    }
    if (is_relative) {
        target.authority = base.authority;
        if (target.path.empty()) {
            target.path = base.path;
            target.query = target.query ? target.query : base.query;
            return target;
        }
        if (!target.path.starts_with('/')) {
            target.path = merge_paths(base, target.path);
        }
    }
    target.path = remove_dot_segments(target.path);
    return target;
}

// Joins the components as in RFC 3986, section 5.3.
std::string uri_text(UriReference const& uri)
{
    std::string text = uri.scheme ? *uri.scheme + ':' : "";
    if (uri.authority) {
        auto const& [userinfo, host, port] = *uri.authority;
        text += "//" + (userinfo ? *userinfo + '@' : "") + host + (port ? ':' + *port : "");
    } else if (uri.path.starts_with("//")) {
        text += "/."; // so that the first segment is not read back as a host
    }
    text += uri.path;
    text += uri.query ? '?' + *uri.query : "";
    text += uri.fragment ? '#' + *uri.fragment : "";
    return text;
}

// -- URLs

bool is_unreserved(char byte)
{
    return is_letter_or_digit(byte) || is_among(byte, "-._~");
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
    encoded.reserve(text.size());
    for (char const byte : text) {
        if (needs_encoding(byte)) {
            auto const code = static_cast<unsigned char>(byte);
            encoded += '%';
            encoded += digits[code >> 4];
            encoded += digits[code & 0xF];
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
               return !is_letter_or_digit(byte) &&
                      (is_beyond_ascii(byte) || is_among(byte, "\"<>[]^`{|}"));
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
    auto uri = parse_uri_reference(with_stray_characters_encoded(text));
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
    return std::move(*uri);
}

Result<UriReference, DecodeError> read_absolute(std::string_view text)
{
    auto uri = read_reference(text);
    if (uri.is_ok() && !uri->scheme) {
        return url_error({}, "not a URL");
    }
    return uri;
}

// An escape must not bring a delimiter or a control character into the name of a server.
bool is_host_name(std::string_view decoded)
{
    return !decoded.empty() && std::ranges::all_of(decoded, [](char byte) {
        return is_unreserved(byte) || is_beyond_ascii(byte) || is_among(byte, "!$&'()*+,;=");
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
    String joined(uri_text(resolve_uri(*from, *to)));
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
    if (!text.contains("%")) {
        return text;
    }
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
