// uriparser checks and splits the text. Resolution is done here, on the components as they were
// written, because uriparser rewrites IPv6 addresses when it prints a URI (decision 97).

#include "encoding/uri_reference.hpp"

#include <algorithm>
#include <memory>

#include <uriparser/Uri.h>

namespace janus::detail {

namespace {

std::optional<std::string> component_in(UriTextRangeA range)
{
    if (range.first == nullptr) {
        return std::nullopt;
    }
    return std::string(range.first, range.afterLast);
}

// Splits an authority that is known to be valid. The first `@` ends the userinfo, and a colon
// outside of brackets begins the port.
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
    if (text.empty()) {
        return UriReference();
    }
    UriUriA parsed;
    if (uriParseSingleUriExA(&parsed, text.data(), text.data() + text.size(), nullptr) !=
        URI_SUCCESS) {
        return std::nullopt;
    }
    std::unique_ptr<UriUriA, void (*)(UriUriA*)> const owner(&parsed, &uriFreeUriMembersA);

    UriReference uri;
    uri.scheme = component_in(parsed.scheme);
    uri.query = component_in(parsed.query);
    uri.fragment = component_in(parsed.fragment);
    // uriparser keeps neither the authority nor the path in one piece.
    std::string_view rest = text.substr(0, text.find_first_of("?#"));
    rest.remove_prefix(uri.scheme ? uri.scheme->size() + 1 : 0);
    if (rest.starts_with("//")) {
        std::size_t const path = std::min(rest.find('/', 2), rest.size());
        uri.authority = split_authority(rest.substr(2, path - 2));
        rest.remove_prefix(path);
    }
    uri.path = rest;
    return uri;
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
