#pragma once
// MessageReader parses one request or response incrementally with Boost.Beast. It does no I/O and
// accepts any bytes. One thread may use it at a time.

#include <boost/beast/http/basic_parser.hpp>
#include <boost/version.hpp>

#include <janus/http.hpp>

namespace janus::detail {

/// Is thrown for a malformed message, with the status and the text that a server responds with.
struct BadMessage {
    unsigned status;
    std::string why;
};

template <bool is_request>
class MessageReader final : public boost::beast::http::basic_parser<is_request> {
public:
    explicit MessageReader(HttpLimits const& limits);

    /// Returns the number of bytes consumed. Stops at the end of the head, so that the caller can
    /// inspect the head before the body is read. Throws BadMessage.
    std::size_t read(std::string_view bytes);
    /// Reports the end of the stream. Throws BadMessage if the message is incomplete.
    void read_end();

    std::conditional_t<is_request, HttpRequest, HttpResponse> message; // without its body
    std::string body; // the part of the body that has been read and not yet taken
    int version = 11; // of a request: 10 for HTTP/1.0, and 11 for HTTP/1.1

private:
    using Text = boost::beast::string_view;
    using Code = boost::beast::error_code;

    void check(Code const& error) const;

    void on_request_impl(boost::beast::http::verb, Text method, Text target, int, Code&) override;
    void on_response_impl(int status, Text, int, Code&) override;
    void on_field_impl(boost::beast::http::field, Text name, Text value, Code&) override;
#if BOOST_VERSION >= 109000
    // Older versions pass trailers to `on_field_impl`, which ignores them too.
    void on_trailer_field_impl(boost::beast::http::field, Text, Text, Code&) override {}
#endif
    void on_header_impl(Code&) override { has_head_ = true; }
    void on_body_init_impl(boost::optional<std::uint64_t> const&, Code&) override {}
    std::size_t on_body_impl(Text part, Code&) override;
    void on_chunk_header_impl(std::uint64_t, Text, Code&) override {}
    std::size_t on_chunk_body_impl(std::uint64_t, Text part, Code& error) override
    {
        return on_body_impl(part, error);
    }
    void on_finish_impl(Code&) override {}

    HttpLimits const limits_;
    std::size_t head_size_ = 0;
    bool has_head_ = false;
};

} // namespace janus::detail
