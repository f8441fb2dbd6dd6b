// The HTTP client: buffered requests, which follow redirects, and streamed requests.

#include "http/client.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/http_handlers.hpp>
#include <janus/nursery.hpp>

#include "actor/pledge.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "task/until.hpp"
#include "values/never_destroyed.hpp"

namespace janus::detail {

// -- stand-ins

namespace {

struct HttpStandIn {
    Runtime const* owner;
    Executor const* simulation; // null on real threads
    std::string origin;
    std::int64_t port;
};

// The table belongs to the process, because the nodes of a simulation share their stand-ins.
struct HttpStandIns {
    Lock lock;
    std::vector<HttpStandIn> newest_first;
    std::atomic<bool> was_used{false}; // saves all other programs the lock
};

void start_stand_in(String const& origin, HttpServer const& server, HttpHandler const& handler)
{
    spawn_sharing_task([server, handler] { return server.serve(handler); });
    Runtime& runtime = *current_cell().runtime;
    HttpStandIns& table = never_destroyed<HttpStandIns>();
    LockGuard const guard(table.lock);
    table.newest_first.insert(
        table.newest_first.begin(),
        HttpStandIn{&runtime, runtime.executor(), origin.to_std(), server.port()});
    table.was_used = true;
}

} // namespace

Option<std::int64_t> stand_in_port(Runtime& runtime, Url const& url)
{
    HttpStandIns& table = never_destroyed<HttpStandIns>();
    if (!table.was_used) {
        return none;
    }
    std::string const origin = origin_of(url);
    LockGuard const guard(table.lock);
    for (HttpStandIn const& one : table.newest_first) {
        if (one.origin == origin &&
            (one.simulation ? one.simulation == runtime.executor() : one.owner == &runtime)) {
            return one.port;
        }
    }
    return none;
}

bool is_stand_in_port(Runtime const& runtime, std::int64_t port)
{
    HttpStandIns& table = never_destroyed<HttpStandIns>();
    LockGuard const guard(table.lock);
    return std::ranges::any_of(table.newest_first, [&](HttpStandIn const& one) {
        return one.owner == &runtime && one.port == port;
    });
}

void forget_stand_ins(Runtime const& runtime)
{
    HttpStandIns& table = never_destroyed<HttpStandIns>();
    LockGuard const guard(table.lock);
    std::erase_if(table.newest_first,
                  [&](HttpStandIn const& one) { return one.owner == &runtime; });
}

// -- one exchange

ClientExchange::ClientExchange(String method, String const& url, HashMap<String, String> headers,
                               String const& tls)
    : method_(std::move(method))
{
    require(Pledge::net_connect);
    Url const place = url_parse(url).unwrap_or(Url());
    if ((place.scheme != "http" && place.scheme != "https") || !are_valid_headers(headers) ||
        !are_valid_headers({{method_, place.host}})) {
        fail_with(NetError::BadUrl{});
    }
    bool const is_secure = place.scheme == "https";
    to_ = {place.host.to_std(), place.port,
           !is_secure       ? ""
           : tls.is_empty() ? "system"
                            : tls.to_std()};
    if (Option<std::int64_t> const port = stand_in_port(network_.runtime, place)) {
        to_ = {"127.0.0.1", *port, ""};
    } else if (!network_.is_real() && !is_loopback_name(place.host)) {
        outside_origin_ = origin_of(place);
    }
    String host = place.host.contains(":") ? String("[") + place.host + "]" : place.host;
    host += place.port == (is_secure ? 443 : 80) ? "" : ':' + std::to_string(place.port);
    HashMap<String, String> all{{"host", host}, {"user-agent", "janus"}};
    if (!place.user.is_empty()) {
        all.set("authorization", String("Basic ") + base64_encode(place.user, false));
    }
    for (auto const& [name, value] : headers) {
        all.set(name.to_ascii_lowercase(), value);
    }
    span.begin_sending(method_, place, all);
    head_ = (method_ + (place.path.is_empty() ? " /" : " ") + place.path +
             (place.query.is_empty() ? "" : "?") + place.query + " HTTP/1.1\r\n")
                .to_std();
    append_headers(head_, all);
}

Task<> ClientExchange::connect(bool may_reuse)
{
    connection_ = may_reuse ? network_.reuse(to_) : nullptr;
    was_reused_ = connection_ != nullptr;
    if (was_reused_) {
        co_return;
    }
    try {
        auto dialling = network_.dial(to_, deadline);
        connection_ = co_await dialling;
    } catch (NetFailure const&) {
        if (!outside_origin_.empty()) {
            network_.runtime.warn(fmt::format("http: a simulation cannot reach {}; give it a "
                                              "stand-in with `http.stand_in`",
                                              outside_origin_));
        }
        throw;
    }
}

Task<> ClientExchange::write(String part, bool is_last)
{
    if (std::exchange(is_written_, is_written_ || is_last)) {
        fail_because("the request has already been sent");
    }
    if (belongs_to_caller) {
        auto storing = wait_for_earlier_commits(WaitsFor::server);
        co_await storing;
    }
    std::string out = std::exchange(head_, {});
    if (SendObserver* const observer = SendObserver::of_this_turn()) {
        std::string const target = out.substr(0, out.find(" HTTP/1.1"));
        observer->on_request(current_cell(),
                             out.empty() ? "with a further part of the body"
                                         : target.substr(0, target.find('?')),
                             fmt::format("{} {}", target, part.view()));
    }
    if (is_last && !out.empty()) {
        bool const has_body =
            !part.is_empty() || method_ == "POST" || method_ == "PUT" || method_ == "PATCH";
        out += has_body ? "content-length: " + std::to_string(part.len()) + "\r\n\r\n" : "\r\n";
        out += part.view();
    } else {
        out += out.empty() ? "" : "transfer-encoding: chunked\r\n\r\n";
        if (is_last || !part.is_empty()) {
            append_chunk(out, part);
        }
    }
    connection_->write(out);
    // Do not wait for the last part to be sent, because a server may reject it with an early
    // response instead of reading it.
    if (!is_last) {
        auto sending = connection_->sent(timeout);
        co_await sending;
    }
}

bool ClientExchange::parse()
try {
    std::size_t const used = reader_->read(connection_->unread());
    connection_->consume(used);
    return used != 0;
} catch (BadMessage const& bad) {
    fail_because(bad.why);
}

Task<> ClientExchange::receive()
{
    auto receiving = connection_->receive(deadline);
    if (bool const has_more = co_await receiving; has_more) {
        co_return;
    }
    if (!connection_->failure().empty()) {
        fail_because(connection_->failure());
    }
    try {
        reader_->read_end();
    } catch (BadMessage const&) {
        fail_because("the server closed the connection before the end of its response");
    }
}

Task<HttpResponse> ClientExchange::read_head()
{
    if (!is_written_) {
        auto ending = write({}, true);
        co_await ending;
    }
    for (;;) {
        bool const has_head = reader_ && reader_->is_header_done();
        if (has_head && (reader_->message.status >= 200 || reader_->message.status == 101)) {
            span.set_status(reader_->message.status);
            co_return reader_->message;
        }
        if (has_head || !reader_) { // Skip an interim (1xx) response.
            reader_.emplace(HttpLimits{.max_head = 1 << 20, .max_body = INT64_MAX});
            reader_->skip(method_ == "HEAD");
        }
        if (!parse()) {
            auto receiving = receive();
            co_await receiving;
        }
    }
}

Task<std::string> ClientExchange::read_part()
{
    auto beginning = read_head();
    co_await beginning;
    while (!reader_->is_done() && reader_->body.empty()) {
        if (!parse()) {
            auto receiving = receive();
            co_await receiving;
        }
    }
    if (auto const done = reader_->is_done() ? take_connection() : nullptr) {
        if (done->stream().unsent() != 0 && reader_->message.status >= 300) {
            done->stream().abort();
        } else if (done->stream().unsent() != 0) {
            // The server has accepted the request, so it needs the rest of the body.
            auto sending = done->sent(deadline - now_milliseconds(current_cell()));
            co_await sending;
        } else if (reader_->keep_alive() && reader_->message.status != 101 &&
                   done->unread().empty()) {
            network_.keep(to_, done);
        }
    }
    co_return std::exchange(reader_->body, {});
}

Task<HttpResponse> ClientExchange::read_whole(std::int64_t max_body)
{
    constexpr std::size_t max_total_bytes = std::size_t{256} << 20;
    auto beginning = read_head();
    HttpResponse response = co_await beginning;
    ClientId const server = connection_->client();
    std::function<void()> const evict = Connection::aborter_of(connection_);
    std::optional<MessageMemory> memory;
    for (bool has_more = true; has_more;) {
        auto reading = read_part();
        std::string const part = co_await reading;
        has_more = !part.empty();
        response.body += part;
        if (response.body.len() > max_body) {
            fail_because(fmt::format("the response has more than {} bytes; raise `max_body`, or "
                                     "read it in parts with `http.open`",
                                     max_body));
        }
        std::size_t const bytes = response.body.view().size();
        if (bytes <= Connection::chunk_size) {
            continue;
        }
        if (!memory) {
            memory.emplace(network_, network_.responses, server, evict);
        }
        // An eviction must not pass for the end of a body that has no length.
        if (!memory->try_resize(bytes, SharedLimit::received_responses, max_total_bytes)) {
            fail_because("the node is receiving too many large responses");
        }
    }
    co_return response;
}

bool ClientExchange::may_repeat() const
{
    return was_reused_ && reader_ && !reader_->got_some() && connection_->has_ended() &&
           has_token(String("GET,HEAD,OPTIONS,PUT,DELETE"), method_);
}

// -- buffered and streamed requests

namespace {

Task<HttpResponse> exchange_whole(ClientExchange& exchange, String body, bool may_reuse,
                                  std::int64_t max_body)
{
    auto connecting = exchange.connect(may_reuse);
    co_await connecting;
    auto writing = exchange.write(body, true);
    co_await writing;
    auto reading = exchange.read_whole(max_body);
    co_return co_await reading;
}

Task<HttpResponse> fetch(WholeRequest request, std::int64_t timeout, std::int64_t redirects,
                         std::int64_t max_body)
{
    Deadline const deadline = deadline_in(timeout);
    bool may_reuse = true;
    for (std::int64_t followed = 0; followed <= std::max<std::int64_t>(redirects, 0);) {
        ClientExchange exchange(request.method, request.url, request.headers, request.tls);
        exchange.deadline = deadline;
        try {
            auto exchanging = exchange_whole(exchange, request.body, may_reuse, max_body);
            HttpResponse const response = co_await exchanging;
            if (redirects <= 0 || !request.follow(response)) {
                co_return response;
            }
            ++followed;
        } catch (NetFailure const& failure) {
            exchange.span.fail(failure.error);
            if (!exchange.may_repeat()) {
                throw;
            }
            may_reuse = false;
        }
    }
    fail_because(fmt::format("more than {} redirects", redirects));
}

Task<HttpCall> open_call(WholeRequest request, std::int64_t timeout)
{
    auto const exchange =
        std::make_shared<ClientExchange>(request.method, request.url, request.headers, request.tls);
    exchange->deadline = deadline_in(exchange->timeout = timeout);
    // A streamed body cannot be resent if a pooled connection fails.
    auto connecting = exchange->connect(false);
    co_await connecting;
    co_return HttpCall(exchange);
}

template <class T>
Task<T> step_of(std::shared_ptr<ClientExchange> exchange,
                std::function<Task<T>(ClientExchange&)> step)
{
    if (exchange == nullptr) {
        fail_with(NetError::BadUrl{});
    }
    AtExit const claim = claim_exclusive_use(exchange->is_used);
    exchange->deadline = deadline_in(exchange->timeout);
    Task<T> stepping = step(*exchange);
    co_return co_await stepping;
}

Task<Option<String>> next_part(ClientExchange& exchange)
{
    auto reading = exchange.read_part();
    std::string const part = co_await reading;
    co_return part.empty() ? Option<String>() : String(part);
}

} // namespace

} // namespace janus::detail

namespace janus {

Task<> http_stand_in(String origin, HttpHandler handler, std::source_location where)
{
    String const url = origin.starts_with("ws") ? String("http") + origin.substring(2) : origin;
    String const parsed = detail::parse_origin(url).unwrap_or("");
    if (!parsed.starts_with("http://") && !parsed.starts_with("https://")) {
        panic("", "http.stand_in needs an origin such as https://pay.example.com, without a path",
              where);
    }
    auto listening = http_listen(0);
    Result<HttpServer, NetError> const server = co_await listening;
    if (server.is_error()) {
        panic("", "http.stand_in cannot listen: " + server.error().message().to_std(), where);
    }
    detail::start_stand_in(parsed, *server, handler);
}

NetTask<HttpResponse> http_request(String method, String url, String body,
                                   HttpClientOptions options)
{
    return detail::as_result(detail::fetch({method, url, options.headers, body, options.tls},
                                           options.timeout.millis(), options.redirects,
                                           options.max_body));
}

NetTask<HttpResponse> http_get(String url, HttpClientOptions options)
{
    return http_request("GET", url, {}, std::move(options));
}

NetTask<HttpResponse> http_post(String url, String body, String content_type,
                                HttpClientOptions options)
{
    options.headers.set("content-type", content_type);
    return http_request("POST", url, body, std::move(options));
}

NetTask<HttpCall> http_open(String method, String url, HttpClientOptions options)
{
    return detail::as_result(detail::open_call({method, url, options.headers, {}, options.tls},
                                               options.timeout.millis()));
}

NetTask<> HttpCall::write(String const& part) const
{
    return detail::as_result(detail::step_of<void>(
        exchange_, [part](auto& exchange) { return exchange.write(part, false); }));
}

NetTask<HttpResponse> HttpCall::response() const
{
    return detail::as_result(
        detail::step_of<HttpResponse>(exchange_, &detail::ClientExchange::read_head));
}

NetTask<Option<String>> HttpCall::read() const
{
    return detail::as_result(detail::step_of<Option<String>>(exchange_, &detail::next_part));
}

} // namespace janus
