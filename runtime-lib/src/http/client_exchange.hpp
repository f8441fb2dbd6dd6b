#pragma once
// ClientExchange: one request of ours and its answer, on a connection that is kept for the next
// one. One task at a time uses it. All its steps throw NetFailure.

#include <janus/encoding.hpp>

#include "http/message_reader.hpp"
#include "http/message_writer.hpp"
#include "net/network.hpp"

namespace janus::detail {

class ClientExchange {
public:
    ClientExchange(String method, String const& url, HashMap<String, String> headers,
                   String const& tls);

    Task<> connect(bool may_reuse);
    // A part of the body; the head goes with the first.
    Task<> write(String part, bool is_last);
    Task<HttpResponse> read_head();
    // Empty at the end.
    Task<std::string> read_part();

    // The server may just have closed a kept connection, and doing it twice does no harm.
    bool may_repeat() const;
    std::shared_ptr<Connection> take_connection() { return std::move(connection_); }

    Deadline deadline = 0;
    std::int64_t timeout = 0;         // of each step of an HttpCall
    std::atomic<bool> is_used{false}; // likewise

private:
    // Of what has come. False if that was not enough to get on.
    bool parse();
    Task<> receive();

    Network& network_ = Network::of_this_node();
    String const method_;
    Destination to_;
    std::string head_; // until it is sent
    std::shared_ptr<Connection> connection_;
    std::optional<MessageReader<false>> reader_;
    bool was_reused_ = false;
    bool is_written_ = false;
};

} // namespace janus::detail
