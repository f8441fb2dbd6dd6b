#pragma once
// HttpListener: a listening socket, its connections, and the requests that wait for a handler. It
// lives on the network thread, as long as it has connections; `port` may be read anywhere.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <janus/http.hpp>

#include "net/net_thread.hpp"

namespace janus::detail {

class HttpConnection;
class HttpExchange;

using NextRequest = Option<std::shared_ptr<HttpExchange>>; // null: the server was stopped
using NextRequestCall = std::shared_ptr<NetCall<NextRequest>>;
using AnswersSentCall = std::shared_ptr<NetCall<bool>>;

// Limits for one client.
struct HttpLimits {
    std::uint32_t head;  // bytes
    std::uint64_t body;  // bytes
    std::uint64_t ticks; // for a head, and for each part of a body or of an answer
};

class HttpListener : public std::enable_shared_from_this<HttpListener> {
public:
    // Time is counted in ticks: deadlines then cost the connections nothing.
    static constexpr std::chrono::milliseconds tick{250};
    static constexpr std::uint64_t ticks_of(std::int64_t milliseconds)
    {
        return static_cast<std::uint64_t>(milliseconds / tick.count() + 1);
    }

    HttpListener(std::shared_ptr<NetThread> on, HttpLimits each)
        : thread(std::move(on)), limits(each)
    {}
    HttpListener(HttpListener const&) = delete;
    HttpListener& operator=(HttpListener const&) = delete;

    Result<void, HttpError> open(std::uint16_t wanted, std::string const& address);
    // Takes no more connections and closes the idle ones. Requests that came in before are still
    // given out.
    void stop();
    // Whatever is under way.
    void close_connections();
    // Nobody will ask for requests any more.
    void abandon();

    // For who handles requests.
    void give_next(NextRequestCall const& call);
    // Completes when every answer is on its way.
    void tell_when_sent(AnswersSentCall const& call);

    // For connections.
    void add(HttpConnection& connection);
    void remove(HttpConnection& connection);
    void take_in(std::shared_ptr<HttpExchange> request);
    // An answer has been sent, or nobody is there any more to read it.
    void answered();
    // Of request bodies; false if all of them together take too much memory already.
    bool reserve(std::uint64_t bytes);
    void release(std::uint64_t bytes) { reserved_ -= bytes; }
    bool is_stopped() const { return stopped_; }
    std::uint64_t now() const { return now_; }

    std::shared_ptr<NetThread> const thread;
    HttpLimits const limits;
    std::uint16_t port = 0;

private:
    static constexpr std::size_t connections_max = 10'000;
    static constexpr std::uint64_t bodies_max = 8; // in full length, in memory at a time

    void accept();
    void accepted(boost::system::error_code error, boost::asio::ip::tcp::socket socket);
    void close_longest_idle();
    bool has_sent_all() const;
    void start_ticking();
    void tick_over();

    boost::asio::ip::tcp::acceptor acceptor_{thread->context()};
    boost::asio::steady_timer clock_{thread->context()};
    std::uint64_t now_ = 0;
    bool ticks_ = false;
    bool accepts_ = false;
    bool stopped_ = false;
    bool has_warned_ = false; // of too few files
    std::unordered_set<HttpConnection*> connections_;
    std::deque<std::shared_ptr<HttpExchange>> requests_;
    std::deque<NextRequestCall> waiting_;
    std::vector<AnswersSentCall> told_when_sent_;
    std::uint64_t reserved_ = 0;
};

} // namespace janus::detail
