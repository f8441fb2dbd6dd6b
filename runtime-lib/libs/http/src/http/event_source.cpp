// The client for server-sent events.

#include <variant>

#include <fmt/format.h>

#include <janus/http_events.hpp>

#include "http/client.hpp"
#include "net/connection.hpp"
#include "seams/backoff.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

// EventParser reads one response of the type text/event-stream, as the HTML standard defines it.
class EventParser {
public:
    EventParser(String const& last_id, std::int64_t max_event_bytes)
        : max_event_bytes_(max_event_bytes), last_id_(last_id), next_id_(last_id)
    {}

    /// Adds the next bytes, which may end anywhere. Call it only after `take` has returned null.
    void add(std::string bytes)
    {
        JANUS_ASSERT(consumed_bytes_ == input_.size());
        input_ = std::move(bytes);
        consumed_bytes_ = 0;
    }

    /// Returns the next whole event, or null if more bytes are needed. Throws NetFailure if an
    /// event is too large.
    Option<HttpEvent> take()
    {
        while (consumed_bytes_ < input_.size()) {
            if (std::exchange(is_after_return_, false) && input_[consumed_bytes_] == '\n') {
                ++consumed_bytes_;
                continue;
            }
            std::size_t const end =
                std::min(input_.find_first_of("\r\n", consumed_bytes_), input_.size());
            line_.append(input_, consumed_bytes_, end - consumed_bytes_);
            consumed_bytes_ = end;
            if (std::ssize(line_) + std::ssize(data_) > max_event_bytes_) {
                fail_because(
                    fmt::format("a server-sent event has more than {} bytes; raise `max_event`",
                                max_event_bytes_));
            }
            if (end < input_.size()) {
                is_after_return_ = input_[consumed_bytes_++] == '\r';
                if (Option<HttpEvent> event = on_line(as_utf8(std::exchange(line_, {})))) {
                    return event;
                }
            }
        }
        return none;
    }

    /// Returns the id of the last whole event.
    String const& last_id() const { return last_id_; }
    /// Returns the delay that the server has asked for before a reconnection, or null.
    Option<Duration> retry() const { return retry_; }

private:
    Option<HttpEvent> on_line(std::string_view line)
    {
        constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
        if (std::exchange(is_first_line_, false) && line.starts_with(byte_order_mark)) {
            line.remove_prefix(byte_order_mark.size());
        }
        if (line.empty()) {
            last_id_ = next_id_;
            String const name = std::exchange(name_, {});
            if (data_.empty()) {
                return none;
            }
            data_.pop_back();
            return HttpEvent{name.is_empty() ? String("message") : name, std::exchange(data_, {}),
                             last_id_};
        }
        std::string_view const field = line.substr(0, line.find(':'));
        std::string_view value = line.substr(std::min(field.size() + 1, line.size()));
        value.remove_prefix(value.starts_with(' ') ? 1 : 0);
        if (field == "data") {
            data_.append(value) += '\n';
        } else if (field == "event") {
            name_ = value;
        } else if (field == "id" && value.find('\0') == value.npos) {
            next_id_ = value;
        } else if (field == "retry" && value.find_first_not_of("0123456789") == value.npos) {
            if (Option<std::int64_t> const delay = String(value).parse_int()) {
                retry_ = clamped_milliseconds(*delay);
            }
        }
        return none;
    }

    std::int64_t max_event_bytes_;
    std::string input_;
    std::size_t consumed_bytes_ = 0; // length of the consumed prefix of `input_`
    std::string line_;
    bool is_first_line_ = true;
    bool is_after_return_ = false;
    std::string data_;
    String name_;
    String last_id_;
    String next_id_;
    Option<Duration> retry_;
};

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

} // namespace janus::detail

namespace janus {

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
