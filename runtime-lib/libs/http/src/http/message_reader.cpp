// Adds to Beast's parser the size limits, the check of the Host header, and the normal form of a
// request's path.
#include "http/message_reader.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include <janus/url.hpp>

#include "http/header_values.hpp"

namespace janus::detail {

namespace bh = boost::beast::http;

namespace {

// RFC 9112, section 3.2. Two Host headers have been merged into one with a comma, which is invalid.
void check_host(HttpRequest const& request, int version)
{
    Option<String> const host = request.headers.get("host");
    if (!host && version >= 11) {
        throw BadMessage{400, "an HTTP/1.1 request needs a Host header"};
    }
    if (host && !host->is_empty() && !parse_authority(*host)) {
        throw BadMessage{400, "a request needs a single Host header of the form host[:port]"};
    }
}

// Leaves only the path in `request.path`. The host of an absolute URL takes the place of the Host
// header (RFC 9112, section 3.2.2), so that a handler and a proxy cannot disagree about the host.
void resolve_target(HttpRequest& request)
{
    std::string_view const target = request.path;
    if (target.starts_with('/') || (target == "*" && request.method == "OPTIONS") ||
        (request.method == "CONNECT" && parse_authority(target))) {
        return;
    }
    String const lower = request.path.to_ascii_lowercase();
    if (!lower.starts_with("http://") && !lower.starts_with("https://")) {
        throw BadMessage{400, "the request target must be a path or an HTTP URL"};
    }
    std::string_view const rest = target.substr(target.find("//") + 2);
    std::string_view const host = rest.substr(0, rest.find('/'));
    if (!parse_authority(host)) {
        throw BadMessage{400, "the URL in the request line has an invalid host"};
    }
    request.headers.set("host", host);
    request.path = String(host.size() == rest.size() ? "/" : rest.substr(host.size()));
}

// Returns whether a segment may contain the character unescaped (RFC 3986, section 3.3).
bool is_segment_character(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("-._~!$&'()*+,;=:@").find(c) != std::string_view::npos;
}

// Merges slashes, and gives each character a single spelling. Otherwise a request could pass a
// check of `path`, and still reach the route on `segments` that the check protects.
void normalise_path(String& path)
{
    auto const is_plain = [](char c) { return c == '/' || is_segment_character(c); };
    if (std::ranges::all_of(path.view(), is_plain) && !path.contains("//")) {
        return;
    }
    std::string normal;
    for (String const& segment : path.split("/")) {
        if (!normal.ends_with('/')) {
            normal += '/';
        }
        for (String const decoded = url_decode(segment); char const c : decoded.view()) {
            normal += is_segment_character(c)
                          ? std::string(1, c)
                          : fmt::format("%{:02X}", static_cast<unsigned char>(c));
        }
    }
    path = String(normal);
}

} // namespace

template <bool is_request>
MessageReader<is_request>::MessageReader(HttpLimits const& limits) : limits_(limits)
{
    constexpr std::int64_t max_head_bytes = 1 << 30; // Beast keeps this limit in 32 bits
    this->header_limit(
        static_cast<std::uint32_t>(std::clamp<std::int64_t>(limits.max_head, 0, max_head_bytes)));
    this->body_limit(static_cast<std::uint64_t>(std::max<std::int64_t>(limits.max_body, 0)));
}

template <bool is_request> std::size_t MessageReader<is_request>::read(std::string_view bytes)
{
    bool const is_in_head = !has_head_;
    // Some clients send an extra line ending after the previous body.
    std::size_t used =
        this->got_some() ? 0 : std::min(bytes.find_first_not_of("\r\n"), bytes.size());
    Code error;
    while (!error && used < bytes.size() && !this->is_done() && is_in_head != has_head_) {
        used += this->put(boost::asio::buffer(bytes.data() + used, bytes.size() - used), error);
    }
    // Beast applies its header limit to each call separately, and not to chunk headers at all, so
    // the total is checked here.
    std::size_t const waiting = error == bh::error::need_more ? bytes.size() - used : 0;
    head_size_ = is_in_head ? head_size_ + used : 0;
    check(std::cmp_greater(head_size_ + waiting, limits_.max_head) ? bh::error::header_limit
                                                                   : error);
    if constexpr (is_request) {
        if (is_in_head && has_head_) {
            check_host(message, version);
            resolve_target(message);
            normalise_path(message.path);
        }
    }
    return used;
}

template <bool is_request> void MessageReader<is_request>::read_end()
{
    Code error = bh::error::partial_message;
    if (this->got_some()) {
        this->put_eof(error);
    }
    check(error);
}

template <bool is_request> void MessageReader<is_request>::check(Code const& error) const
{
    if (!error || error == bh::error::need_more) {
        return;
    }
    if (error == bh::error::header_limit) {
        throw BadMessage{431, fmt::format("the head has more than {} bytes", limits_.max_head)};
    }
    if (error == bh::error::body_limit) {
        throw BadMessage{413, fmt::format("the body has more than {} bytes", limits_.max_body)};
    }
    throw BadMessage{
        400, fmt::format("malformed {}: {}", is_request ? "request" : "response", error.message())};
}

template <bool is_request>
void MessageReader<is_request>::on_request_impl(bh::verb, [[maybe_unused]] Text method,
                                                [[maybe_unused]] Text target, int http_version,
                                                Code&)
{
    version = http_version;
    if constexpr (is_request) {
        std::size_t const mark = std::min(target.find('?'), target.size());
        message.method = std::string_view(method);
        message.path = std::string_view(target.substr(0, mark));
        message.query = std::string_view(target.substr(std::min(mark + 1, target.size())));
    }
}

template <bool is_request>
void MessageReader<is_request>::on_response_impl([[maybe_unused]] int status, Text, int, Code&)
{
    if constexpr (!is_request) {
        message.status = status;
    }
}

template <bool is_request>
void MessageReader<is_request>::on_field_impl(bh::field field, Text name, Text value, Code&)
{
    if (has_head_) {
        return; // Ignore trailers, so that they cannot pose as headers that a proxy has checked.
    }
    String const key = String(std::string_view(name)).to_ascii_lowercase();
    std::string_view const text = value;
    Option<String> merged = message.headers.get(key);
    if (merged) {
        // The map releases its copy first, so that appending does not copy the earlier values.
        message.headers.set(key, String());
        *merged += field == bh::field::cookie ? "; " : field == bh::field::set_cookie ? "\n" : ", ";
        *merged += text;
    }
    message.headers.set(key, merged ? *std::move(merged) : String(text));
}

template <bool is_request> std::size_t MessageReader<is_request>::on_body_impl(Text part, Code&)
{
    body.append(part.data(), part.size());
    return part.size();
}

template class MessageReader<true>;
template class MessageReader<false>;

} // namespace janus::detail
