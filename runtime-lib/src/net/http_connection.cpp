#include "net/http_connection.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/write.hpp>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http.hpp>

namespace janus::detail {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace bh = boost::beast::http;

HttpConnection::HttpConnection(asio::ip::tcp::socket socket, std::shared_ptr<HttpListener> listener)
    : socket_(std::move(socket)), listener_(std::move(listener))
{
    listener_->add(*this);
}

HttpConnection::~HttpConnection()
{
    forget_request();
    listener_->remove(*this);
}

auto HttpConnection::then(Step step)
{
    return [self = shared_from_this(), step](Error error, std::size_t) { ((*self).*step)(error); };
}

void HttpConnection::enter(Phase phase, std::uint64_t ticks)
{
    phase_ = phase;
    due_ = ticks == never ? never : listener_->now() + ticks;
}

void HttpConnection::start()
{
    Error ignored;
    // Answers that are written in parts would wait for each other.
    socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
    next_request();
}

void HttpConnection::close()
{
    Error ignored;
    socket_.close(ignored);
}

// The operation under way ends with an error, and its next step finds out why.
void HttpConnection::expire()
{
    due_ = never;
    if (phase_ == Phase::reading) {
        late_ = true;
        Error ignored;
        socket_.cancel(ignored);
    } else {
        close();
    }
}

void HttpConnection::next_request()
{
    form_ = {};
    parser_.emplace();
    parser_->header_limit(listener_->limits.head);
    parser_->body_limit(listener_->limits.body);
    if (buffer_.size() > 0) {
        return read_head(); // it was sent before the last answer
    }
    if (listener_->is_stopped()) {
        return leave();
    }
    buffer_.shrink_to_fit();
    enter(Phase::idle, HttpListener::ticks_of(idle_max));
    socket_.async_read_some(buffer_.prepare(1024),
                            [self = shared_from_this()](Error error, std::size_t size) {
                                self->buffer_.commit(size);
                                self->began(error);
                            });
}

// Clients take an answer to no request for the one to their next.
void HttpConnection::began(Error error)
{
    error ? close() : read_head();
}

void HttpConnection::read_head()
{
    enter(Phase::reading, listener_->limits.ticks);
    bh::async_read_header(socket_, buffer_, *parser_, then(&HttpConnection::head_read));
}

void HttpConnection::head_read(Error error)
{
    if (error || late_) {
        return refuse_after(error);
    }
    BeastRequest const& head = parser_->get();
    form_ = {head.version(), head.keep_alive(), head.method() == bh::verb::head};
    request_ = request_of(head);
    bool const expects = head.version() == 11 && head.count(bh::field::expect) > 0;
    if (expects && !beast::iequals(head[bh::field::expect], "100-continue")) {
        return refuse(417, "only 100-continue can be expected");
    }
    if (!parser_->is_done()) {
        buffer_.reserve(part);
        parser_->eager(true);
    }
    if (expects && !parser_->is_done() && buffer_.size() == 0) {
        constexpr std::string_view go_on = "HTTP/1.1 100 Continue\r\n\r\n";
        asio::async_write(socket_, asio::buffer(go_on.data(), go_on.size()),
                          [self = shared_from_this()](Error problem, std::size_t) {
                              problem ? self->close() : self->read_body();
                          });
        return;
    }
    read_body();
}

void HttpConnection::read_body()
{
    std::uint64_t const size = parser_->get().body().size();
    if (!listener_->reserve(size - reserved_)) {
        return refuse(503, "too many bodies at a time");
    }
    reserved_ = size;
    if (parser_->is_done()) {
        return hand_over();
    }
    // Each part has its deadline: a slow client is welcome, one byte a second is not.
    if (size >= punctual_ + part) {
        punctual_ = size;
        enter(Phase::reading, listener_->limits.ticks);
    }
    bh::async_read_some(socket_, buffer_, *parser_, then(&HttpConnection::body_read));
}

void HttpConnection::body_read(Error error)
{
    error || late_ ? refuse_after(error) : read_body();
}

void HttpConnection::hand_over()
{
    enter(Phase::asked, never);
    request_.body = String(parser_->get().body());
    parser_.reset();
    listener_->take_in(std::make_shared<HttpExchange>(shared_from_this(),
                                                      std::exchange(request_, {}),
                                                      listener_->now() + listener_->limits.ticks));
}

// The client may still be sending what nobody wants.
void HttpConnection::refuse(unsigned status, std::string const& reason)
{
    form_.keeps_alive = false;
    answer(http_response(status, reason + "\n", "text/plain; charset=utf-8"));
}

void HttpConnection::refuse_after(Error error)
{
    HttpLimits const& limits = listener_->limits;
    if (std::exchange(late_, false)) {
        refuse(408, "the request took too long");
    } else if (error == bh::error::header_limit) {
        refuse(431, "the head has more than " + std::to_string(limits.head) + " bytes");
    } else if (error == bh::error::body_limit) {
        refuse(413, "the body has more than " + std::to_string(limits.body) + " bytes");
    } else if (error.category() == make_error_code(bh::error::end_of_stream).category() &&
               error != bh::error::end_of_stream) {
        refuse(400, "not a request: " + error.message());
    } else {
        close();
    }
}

void HttpConnection::answer(HttpResponse const& response)
{
    form_.keeps_alive = form_.keeps_alive && !listener_->is_stopped();
    message_ = message_of(response, form_);
    writer_.emplace(message_);
    writer_->split(form_.head_only);
    write();
}

void HttpConnection::write()
{
    enter(Phase::asked, listener_->limits.ticks);
    bh::async_write_some(socket_, *writer_, then(&HttpConnection::written));
}

void HttpConnection::written(Error error)
{
    if (error) {
        return close();
    }
    if (!(form_.head_only ? writer_->is_header_done() : writer_->is_done())) {
        return write();
    }
    bool const goes_on = message_.keep_alive();
    forget_request();
    goes_on ? next_request() : leave();
    listener_->answered();
}

void HttpConnection::forget_request()
{
    writer_.reset();
    message_ = {};
    parser_.reset();
    listener_->release(std::exchange(reserved_, 0));
    punctual_ = 0;
}

// To close with something unread would take the answer away from the client, so it closes first,
// unless it takes too long.
void HttpConnection::leave()
{
    Error ignored;
    socket_.shutdown(asio::ip::tcp::socket::shutdown_send, ignored);
    gone_at_ = listener_->now() + HttpListener::ticks_of(leaving_max);
    buffer_.clear();
    drained({});
}

void HttpConnection::drained(Error error)
{
    if (error) {
        return close();
    }
    enter(Phase::leaving, HttpListener::ticks_of(leaving_quiet_max));
    due_ = std::min(due_, gone_at_);
    socket_.async_read_some(buffer_.prepare(part), then(&HttpConnection::drained));
}

HttpExchange::~HttpExchange()
{
    if (connection_ && begun_) {
        answer(http_response(500, "", "text/plain; charset=utf-8"));
    } else if (connection_) {
        auto again =
            std::make_shared<HttpExchange>(std::move(connection_), std::move(request_), due);
        HttpListener& listener = again->connection_->listener();
        listener.thread->post([&listener, again = std::move(again)]() mutable {
            listener.take_in(std::move(again));
        });
    }
}

HttpRequest HttpExchange::begin()
{
    begun_ = true;
    return std::move(request_);
}

// The connection ends on the network thread, whoever drops it.
void HttpExchange::answer(HttpResponse response)
{
    NetThread const& thread = *connection_->listener().thread;
    thread.post([connection = std::move(connection_), response = std::move(response)] {
        connection->answer(response);
    });
}

void HttpExchange::refuse()
{
    answer(http_response(503, "nobody answers at the moment\n", "text/plain; charset=utf-8"));
}

} // namespace janus::detail
