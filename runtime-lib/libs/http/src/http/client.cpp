// The HTTP client: buffered requests, which follow redirects, and streamed requests.

#include <fmt/format.h>

#include "http/client_exchange.hpp"
#include "http/whole_request.hpp"

namespace janus {

namespace detail {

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

} // namespace detail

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
