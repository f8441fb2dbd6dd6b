// Accessors of requests, functions that build responses, and the cookies of both.

#include <algorithm>

#include <janus/encoding.hpp>
#include <janus/http.hpp>

#include "http/header_values.hpp"
#include "http/message_writer.hpp"

namespace janus {

namespace {

class EventStream final : public detail::Framing {
public:
    explicit EventStream(bool is_chunked) : is_chunked_(is_chunked) {}

    Step read(std::string_view bytes) override { return {bytes.size()}; }
    void write(std::string& out, detail::Outgoing const& message) const override
    {
        std::string event;
        for (auto const& [field, value] :
             {std::pair{"event: ", message.name}, {"id: ", message.id}}) {
            if (!value.empty()) {
                event.append(field).append(value.substr(0, value.find_first_of("\r\n"))) += '\n';
            }
        }
        String const data = String(message.data).replace("\r\n", "\n").replace("\r", "\n");
        out += framed(event + "data: " + data.replace("\n", "\ndata: ").to_std() + "\n\n");
    }
    std::string ping() const override { return framed(":\n\n"); }
    std::string closing_bytes(NetEvent::Closed const&) const override { return framed({}); }

private:
    std::string framed(std::string text) const
    {
        if (is_chunked_) {
            detail::append_chunk(text, std::exchange(text, {}));
        }
        return text;
    }

    bool const is_chunked_;
};

// By default nginx holds a response back until a buffer is full or the response has ended.
HttpResponse unbuffered(HttpResponse const& response)
{
    return response.with_header("x-accel-buffering", "no");
}

} // namespace

List<String> HttpRequest::segments() const
{
    return path.split("/")
        .filter([](String const& one) { return !one.is_empty(); })
        .map(&url_decode);
}

Option<String> HttpRequest::bearer() const
{
    auto const parts = header("authorization").unwrap_or("").trim_ascii().split_once(" ");
    if (!parts || !std::get<0>(*parts).eq_ignore_ascii_case("bearer")) {
        return none;
    }
    return std::get<1>(*parts).trim_ascii();
}

HttpResponse HttpResponse::with_header(String const& name, String const& value) const
{
    HttpResponse made = *this;
    // A line feed in the value must not begin a further cookie. The server refuses this form.
    made.headers.set(name.to_ascii_lowercase(), value.replace("\n", "\r\n"));
    return made;
}

NetTask<> HttpBody::write(String const& part) const
{
    return detail::as_result(detail::BodyWriter::write(writer_, part));
}

HttpResponse http_response(std::int64_t status, String const& body, String const& content_type)
{
    // Most responses have the same content type as the previous one. Copies of a map share its
    // storage, so caching the map saves an allocation.
    thread_local std::pair<String, HashMap<String, String>> last;
    if (last.first != content_type || last.second.is_empty()) {
        last = {content_type, {{"content-type", content_type}}};
    }
    return {status, last.second, body};
}

HttpResponse http_redirect(String const& location, std::int64_t status)
{
    return {status, {{"location", location}}, {}};
}

HttpResponse http_stream(HttpProducer produce, String const& content_type, std::int64_t status)
{
    HttpResponse made = http_response(status, {}, content_type);
    detail::attach_stream(made, {.produce = std::move(produce), .is_error = status >= 400});
    return unbuffered(made);
}

HttpResponse http_events(NetAccept accept, NetSlow slow, std::int64_t outbox)
{
    HttpResponse made{
        200, {{"content-type", "text/event-stream"}, {"cache-control", "no-cache"}}, {}};
    detail::attach_stream(
        made, {.framing = [](bool is_chunked) { return std::make_unique<EventStream>(is_chunked); },
               .settings = {.slow = slow, .outbox = outbox, .ping = 15'000, .was_accepted = true},
               .accept = std::move(accept)});
    return unbuffered(made);
}

// -- cookies (RFC 6265)

namespace {

// Returns the name as it is if it is a token of RFC 9110, and percent-encoded otherwise.
String cookie_name_for(String const& name)
{
    bool const is_token = std::ranges::all_of(name.view(), [](char one) {
        constexpr std::string_view separators = "\"(),/:;<=>?@[\\]{}";
        return one > ' ' && one <= '~' && separators.find(one) == separators.npos;
    });
    return is_token ? name : url_encode(name);
}

// Returns the decoded value of the first cookie with exactly this name in `a=1; b="2"`. Unlike in
// other headers, a semicolon separates even between quotes, and a backslash escapes nothing.
Option<String> first_cookie(std::string_view pairs, std::string_view name)
{
    while (!pairs.empty()) {
        std::string_view const pair = pairs.substr(0, pairs.find(';'));
        pairs.remove_prefix(std::min(pair.size() + 1, pairs.size()));
        std::size_t const equals = pair.find('=');
        if (equals == pair.npos || detail::trim_blanks(pair.substr(0, equals)) != name) {
            continue;
        }
        std::string_view const value = detail::trim_blanks(pair.substr(equals + 1));
        bool const is_quoted = value.size() >= 2 && value.front() == '"' && value.back() == '"';
        return url_decode(is_quoted ? value.substr(1, value.size() - 2) : value);
    }
    return none;
}

// The names in the header are never decoded, because `__%48ost-id` must not pass for `__Host-id`.
Option<String> find_cookie(std::string_view pairs, String const& name)
{
    Option<String> const exact = first_cookie(pairs, name);
    return exact ? exact : first_cookie(pairs, url_encode(name));
}

} // namespace

Option<String> HttpRequest::cookie(String const& name) const
{
    return find_cookie(header("cookie").unwrap_or(""), name);
}

Option<String> HttpResponse::cookie(String const& name) const
{
    Option<String> last;
    for (String const& line : header("set-cookie").unwrap_or("").split("\n")) {
        if (auto const value = find_cookie(line.view().substr(0, line.view().find(';')), name)) {
            last = value;
        }
    }
    return last;
}

HttpResponse HttpResponse::with_cookie(String const& name, String const& value,
                                       String const& attributes) const
{
    HttpResponse made = with_header("set-cookie", cookie_name_for(name) + "=" + url_encode(value) +
                                                      "; " + attributes);
    if (Option<String> const earlier = header("set-cookie")) {
        made.headers.set("set-cookie", *earlier + "\n" + *made.header("set-cookie"));
    }
    return made;
}

} // namespace janus
