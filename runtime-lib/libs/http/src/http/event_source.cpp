// The client for server-sent events.

#include <variant>

#include <fmt/format.h>

#include "http/client_exchange.hpp"
#include "http/event_parser.hpp"
#include "http/whole_request.hpp"
#include "seams/backoff.hpp"

namespace janus {

namespace detail {

// One task may use a subscription at a time. That task may be cancelled at any wait, and the next
// call continues without losing an event.
class EventSubscription {
public:
    EventSubscription(String url, HttpSubscribeOptions const& options)
        : url_(std::move(url)), options_(options), parser_(options.last_id, options.max_event)
    {}

    // Sends the request and reads the head of the response. Throws NetFailure.
    Task<> connect()
    {
        WholeRequest request = first_request();
        Deadline const deadline = deadline_in(options_.timeout.millis());
        for (int followed = 0; followed <= max_redirects; ++followed) {
            auto exchange = std::make_unique<ClientExchange>(request.method, request.url,
                                                             request.headers, request.tls);
            exchange->deadline = deadline;
            auto connecting = exchange->connect(false);
            co_await connecting;
            auto writing = exchange->write(request.body, true);
            co_await writing;
            auto beginning = exchange->read_head();
            HttpResponse const response = co_await beginning;
            if (!request.follow(response)) {
                on_response(response, std::move(exchange));
                co_return;
            }
        }
        give_up(fmt::format("more than {} redirects", max_redirects));
    }

    static Task<Option<HttpEvent>> next(std::shared_ptr<EventSubscription> self)
    {
        if (self == nullptr) {
            fail_with(NetError::BadUrl{});
        }
        AtExit const claim = claim_exclusive_use(self->is_used_);
        while (!std::holds_alternative<Ended>(self->state_)) {
            if (NetFailure const* const failure = std::get_if<NetFailure>(&self->state_)) {
                throw *failure;
            }
            if (Option<HttpEvent> const event = self->take_event()) {
                co_return event;
            }
            try {
                auto advancing = self->advance();
                co_await advancing;
            } catch (NetFailure const& failure) {
                self->on_failure(failure);
            }
        }
        co_return none;
    }

private:
    static constexpr int max_redirects = 10; // as for other requests
    // The lower limit keeps a server that ends every response at once from causing a busy loop.
    static constexpr Duration min_delay = milliseconds(10);
    static constexpr Duration max_delay = seconds(30);

    using Reading = std::unique_ptr<ClientExchange>;
    struct Disconnected {
        Deadline retry_at;
    };
    struct Ended {};

    WholeRequest first_request() const
    {
        WholeRequest request{options_.method,
                             url_,
                             {{"accept", "text/event-stream"}, {"cache-control", "no-cache"}},
                             options_.body,
                             options_.tls};
        for (auto const& [name, value] : options_.headers) {
            request.headers.set(name.to_ascii_lowercase(), value);
        }
        if (!parser_.last_id().is_empty()) {
            request.headers.set("last-event-id", parser_.last_id());
        }
        return request;
    }

    void on_response(HttpResponse const& response, Reading exchange)
    {
        if (response.status == 204) {
            state_ = Ended{};
            return;
        }
        if (response.status != 200) {
            std::string const problem = fmt::format(
                "the server responded with status {} instead of events", response.status);
            if (response.status >= 500 || response.status == 429) {
                fail_because(problem);
            }
            give_up(problem);
        }
        String const type = response.header("content-type").unwrap_or("") + ";";
        if (!type.split(";")[0].trim().eq_ignore_ascii_case("text/event-stream")) {
            give_up("the content type of the response is not text/event-stream");
        }
        parser_ = EventParser(parser_.last_id(), options_.max_event);
        state_ = std::move(exchange);
    }

    // Reads more bytes, or reconnects.
    Task<> advance()
    {
        if (auto const* const disconnected = std::get_if<Disconnected>(&state_)) {
            auto pausing = until([] { return false; }, disconnected->retry_at);
            co_await pausing;
            auto connecting = connect();
            co_await connecting;
            co_return;
        }
        ClientExchange& exchange = *std::get<Reading>(state_);
        exchange.deadline =
            options_.idle > Duration() ? deadline_in(options_.idle.millis()) : no_deadline;
        auto reading = exchange.read_part();
        std::string part = co_await reading;
        if (!part.empty()) {
            backoff_.reset();
            parser_.add(std::move(part));
        } else if (options_.reconnect) {
            disconnect();
        } else {
            state_ = Ended{};
        }
    }

    Option<HttpEvent> take_event()
    try {
        return parser_.take();
    } catch (NetFailure const& failure) { // A new connection would bring the same event.
        state_ = failure;
        throw;
    }

    void on_failure(NetFailure const& failure)
    {
        if (!options_.reconnect || std::holds_alternative<NetFailure>(state_) ||
            which(failure.error) == NetError::Case::BadUrl) {
            state_ = failure;
            return;
        }
        current_cell().runtime->warn(fmt::format("http: reconnecting to the events of {}: {}",
                                                 origin_of(*url_parse(url_)),
                                                 failure.error.message().view()));
        disconnect();
    }

    // The server's delay is a minimum, and the backoff adds jitter and growth to it.
    void disconnect()
    {
        retry_ = std::max(parser_.retry().unwrap_or(retry_), min_delay);
        if (!backoff_.has_begun()) {
            backoff_ = RetryBackoff(retry_, max_delay);
        }
        Duration const delay = retry_ + backoff_.next(current_cell().runtime->random());
        state_ = Disconnected{deadline_in(delay.millis())};
    }

    [[noreturn]] void give_up(std::string const& problem)
    {
        throw state_.emplace<NetFailure>(NetFailure{{NetError::Failed{problem}}});
    }

    String const url_;
    HttpSubscribeOptions const options_;
    EventParser parser_;
    std::variant<Disconnected, Reading, Ended, NetFailure> state_;
    Duration retry_ = seconds(1);
    RetryBackoff backoff_{retry_, max_delay};
    std::atomic<bool> is_used_{false};
};

namespace {

Task<HttpEventSource> open_subscription(std::shared_ptr<EventSubscription> subscription)
{
    auto connecting = subscription->connect();
    co_await connecting;
    co_return HttpEventSource(subscription);
}

} // namespace

} // namespace detail

NetTask<Option<HttpEvent>> HttpEventSource::next() const
{
    return detail::as_result(detail::EventSubscription::next(subscription_));
}

NetTask<HttpEventSource> http_subscribe(String url, HttpSubscribeOptions options)
{
    return detail::as_result(
        detail::open_subscription(std::make_shared<detail::EventSubscription>(url, options)));
}

} // namespace janus
