#include "net/http_listener.hpp"

#include <algorithm>
#include <utility>

#include "net/http_connection.hpp"

namespace janus::detail {

using boost::system::error_code;
using Tcp = boost::asio::ip::tcp;

Result<void, HttpError> HttpListener::open(std::uint16_t wanted, std::string const& address)
{
    error_code error;
    auto const place = boost::asio::ip::make_address(address, error);
    if (error) {
        return HttpError{HttpError::BadUrl{}};
    }
    Tcp::endpoint const endpoint(place, wanted);
    acceptor_.open(endpoint.protocol(), error);
    if (!error) {
        acceptor_.set_option(Tcp::acceptor::reuse_address(true), error);
    }
    if (!error) {
        acceptor_.bind(endpoint, error);
    }
    if (!error) {
        acceptor_.listen(boost::asio::socket_base::max_listen_connections, error);
    }
    if (error) {
        return http_error(error);
    }
    port = acceptor_.local_endpoint().port();
    accept();
    return ok;
}

// One connection is taken at a time. Who comes while there are too many waits in the system's
// queue.
void HttpListener::accept()
{
    if (accepts_ || stopped_) {
        return;
    }
    if (connections_.size() >= connections_max) {
        close_longest_idle();
        return;
    }
    accepts_ = true;
    acceptor_.async_accept([self = shared_from_this()](error_code error, Tcp::socket socket) {
        self->accepts_ = false;
        self->accepted(error, std::move(socket));
    });
}

void HttpListener::accepted(error_code error, Tcp::socket socket)
{
    namespace failure = boost::asio::error;
    if (error == failure::no_descriptors || error == failure::no_buffer_space ||
        error == failure::no_memory ||
        error == boost::system::errc::too_many_files_open_in_system) {
        // To try again at once would fail again at once. The next tick does.
        if (!std::exchange(has_warned_, true)) {
            thread->warn("http: no more connections for now: " + error.message() +
                         " (`ulimit -n` raises the limit)");
        }
        close_longest_idle();
        start_ticking();
        return;
    }
    if (!error) {
        std::make_shared<HttpConnection>(std::move(socket), shared_from_this())->start();
    }
    accept();
}

void HttpListener::close_longest_idle()
{
    HttpConnection* oldest = nullptr;
    for (HttpConnection* const connection : connections_) {
        if (connection->is_idle() && (!oldest || connection->due() < oldest->due())) {
            oldest = connection;
        }
    }
    if (oldest) {
        oldest->close();
    }
}

void HttpListener::add(HttpConnection& connection)
{
    connections_.insert(&connection);
    start_ticking();
}

void HttpListener::remove(HttpConnection& connection)
{
    connections_.erase(&connection);
    answered();
    accept();
}

void HttpListener::start_ticking()
{
    if (std::exchange(ticks_, true)) {
        return;
    }
    clock_.expires_after(tick);
    clock_.async_wait([self = shared_from_this()](error_code) { self->tick_over(); });
}

void HttpListener::tick_over()
{
    ticks_ = false;
    ++now_;
    for (HttpConnection* const connection : connections_) {
        if (connection->due() <= now_) {
            connection->expire();
        }
    }
    while (!requests_.empty() && requests_.front()->due <= now_) {
        requests_.front()->refuse();
        requests_.pop_front();
    }
    accept();
    if (!connections_.empty()) {
        start_ticking();
    }
}

void HttpListener::take_in(std::shared_ptr<HttpExchange> request)
{
    if (stopped_) {
        return request->refuse();
    }
    if (waiting_.empty()) {
        requests_.push_back(std::move(request));
        return;
    }
    NextRequestCall const call = std::move(waiting_.front());
    waiting_.pop_front();
    call->complete(NextRequest(std::move(request)));
}

void HttpListener::give_next(NextRequestCall const& call)
{
    if (!requests_.empty()) {
        std::shared_ptr<HttpExchange> request = std::move(requests_.front());
        requests_.pop_front();
        call->complete(NextRequest(std::move(request)));
    } else if (stopped_) {
        call->complete(NextRequest());
    } else {
        waiting_.push_back(call);
    }
}

bool HttpListener::has_sent_all() const
{
    return std::none_of(connections_.begin(), connections_.end(),
                        [](HttpConnection const* connection) { return connection->is_asked(); });
}

void HttpListener::answered()
{
    if (!told_when_sent_.empty() && has_sent_all()) {
        for (AnswersSentCall const& call : std::exchange(told_when_sent_, {})) {
            call->complete(true);
        }
    }
}

void HttpListener::tell_when_sent(AnswersSentCall const& call)
{
    told_when_sent_.push_back(call);
    answered();
}

bool HttpListener::reserve(std::uint64_t bytes)
{
    if (reserved_ + bytes > bodies_max * std::max<std::uint64_t>(limits.body, 1)) {
        return false;
    }
    reserved_ += bytes;
    return true;
}

void HttpListener::stop()
{
    stopped_ = true;
    error_code ignored;
    acceptor_.close(ignored);
    for (NextRequestCall const& call : std::exchange(waiting_, {})) {
        call->complete(NextRequest());
    }
    for (HttpConnection* const connection : connections_) {
        if (connection->is_idle()) {
            connection->close();
        }
    }
}

void HttpListener::close_connections()
{
    for (HttpConnection* const connection : connections_) {
        connection->close();
    }
}

void HttpListener::abandon()
{
    stop();
    for (auto const& request : std::exchange(requests_, {})) {
        request->refuse();
    }
}

} // namespace janus::detail
