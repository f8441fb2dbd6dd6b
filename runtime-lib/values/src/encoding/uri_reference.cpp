// Splits a reference as in appendix B of RFC 3986, and checks each component against the grammar of
// appendix A. Resolution works on the components as they were written.

#include "encoding/uri_reference.hpp"

#include <algorithm>
#include <string>

#include <arpa/inet.h>

namespace janus::detail {

namespace {

constexpr std::string_view uri_letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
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
    return is_among(byte, uri_letters) || is_among(byte, uri_digits);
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
    return !text.empty() && is_among(text.front(), uri_letters) &&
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

} // namespace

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

} // namespace janus::detail
