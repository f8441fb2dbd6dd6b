#include "http/message_reader.hpp"

#include <algorithm>

#include <janus/encoding.hpp>

namespace janus::detail {

namespace bh = boost::beast::http;

template <bool is_request>
MessageReader<is_request>::MessageReader(HttpLimits const& limits) : limits_(limits)
{
    this->header_limit(
        static_cast<std::uint32_t>(std::clamp<std::int64_t>(limits.max_head, 0, 1 << 30)));
    this->body_limit(static_cast<std::uint64_t>(std::max<std::int64_t>(limits.max_body, 0)));
}

template <bool is_request> std::size_t MessageReader<is_request>::read(std::string_view bytes)
{
    bool const is_in_head = !has_head_;
    // Some clients send a line end behind a body.
    std::size_t used =
        this->got_some() ? 0 : std::min(bytes.find_first_not_of("\r\n"), bytes.size());
    Code error;
    while (!error && used < bytes.size() && !this->is_done() && is_in_head != has_head_) {
        used += this->put(boost::asio::buffer(bytes.data() + used, bytes.size() - used), error);
    }
    // Beast's limit is for each call, and not for the heads of chunks.
    std::size_t const waiting = error == bh::error::need_more ? bytes.size() - used : 0;
    head_size_ = is_in_head ? head_size_ + used : 0;
    check(std::cmp_greater(head_size_ + waiting, limits_.max_head) ? bh::error::header_limit
                                                                   : error);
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
        throw BadMessage{431,
                         "the head has more than " + std::to_string(limits_.max_head) + " bytes"};
    }
    if (error == bh::error::body_limit) {
        throw BadMessage{413,
                         "the body has more than " + std::to_string(limits_.max_body) + " bytes"};
    }
    throw BadMessage{400, (is_request ? "not a request: " : "not an answer: ") + error.message()};
}

template <bool is_request>
void MessageReader<is_request>::on_request_impl(bh::verb, [[maybe_unused]] Text method,
                                                [[maybe_unused]] Text target, int its_version,
                                                [[maybe_unused]] Code& error)
{
    version = its_version;
    if constexpr (is_request) {
        message.method = std::string_view(method);
        // RFC 9112, section 3.2, has four forms of target. Only the absolute form is a URL.
        if (target.starts_with('/') || target == "*" || method == "CONNECT") {
            std::size_t const mark = std::min(target.find('?'), target.size());
            message.path = std::string_view(target.substr(0, mark));
            message.query = std::string_view(target.substr(std::min(mark + 1, target.size())));
        } else if (auto const url = url_parse(std::string_view(target));
                   url.is_ok() && !url->host.is_empty()) {
            message.path = url->path.is_empty() ? String("/") : url->path;
            message.query = url->query;
        } else {
            error = bh::error::bad_target;
        }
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
        return; // a trailer must not pass for what a proxy has checked
    }
    String const key = String(std::string_view(name)).to_lower();
    std::string_view const text = value;
    Option<String> const earlier = message.headers.get(key);
    message.headers.set(key, earlier ? *earlier + (field == bh::field::cookie ? "; " : ", ") + text
                                     : String(text));
    if constexpr (!is_request) {
        if (field == bh::field::set_cookie) {
            message.set_cookies.push(text);
        }
    }
}

template <bool is_request> std::size_t MessageReader<is_request>::on_body_impl(Text part, Code&)
{
    body.append(part.data(), part.size());
    return part.size();
}

template class MessageReader<true>;
template class MessageReader<false>;

} // namespace janus::detail
