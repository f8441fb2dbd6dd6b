#pragma once
// Outbox: the side of a socket that its handles share. What they send gathers here until a
// Flusher takes it, so that many messages leave in one write. Any thread.

#include "net/connection.hpp"
#include "net/flusher.hpp"
#include "net/framing.hpp"

namespace janus::detail {

struct SocketSettings {
    NetSlow slow = NetSlow::close;
    std::int64_t outbox = default_outbox;
    std::int64_t idle = 0; // without a byte from the other side; 0 is no limit
    std::int64_t ping = 0; // likewise
    bool half_open = false;
    bool was_accepted = false; // not dialled
    String protocol = {};
    String address = {}; // of the client behind a proxy; if empty, the connection's address counts
};

class Outbox : public std::enable_shared_from_this<Outbox> {
public:
    Outbox(std::shared_ptr<Connection> connection, std::unique_ptr<Framing> socket_framing,
           SocketSettings socket_settings, Address cell, Flusher* flusher)
        : framing(std::move(socket_framing)), settings(std::move(socket_settings)),
          address(settings.address.is_empty() ? connection->address() : settings.address),
          cell_(cell), flusher_(flusher), connection_(std::move(connection))
    {}

    void send(Outgoing const& message);
    // Nothing more is sent after these. The first reason counts.
    void close(NetEvent::Closed reason);
    void abort(NetEvent::Closed reason);
    void finish();
    bool is_open() const { return is_open_; }
    // False: the running cell is woken when it is.
    bool is_sent();

    // Else the socket's cell does, when the stream has room.
    void write_if_possible();

    // -- for the socket's cell
    // It has something that the stream would take, or news.
    bool is_due();
    /// Sends a frame that the peer has asked for, such as a pong, ahead of the queued messages.
    /// While the stream is congested the replies wait here. If they exceed 64 KiB, the older ones
    /// are dropped, which RFC 6455, section 5.5.3, allows.
    void send_reply(std::string_view frame);
    /// Sends a ping, unless the stream is congested and the peer could not see the ping anyway.
    void send_ping();
    // Gives the reason if it was closed.
    std::optional<NetEvent::Closed> flush();
    // The other side has sent a whole message: it is never closed to make room.
    void on_message_received();
    // Of the bytes that the other side had yet to take at the last call, it has taken some.
    bool has_drained();
    // The cell ends.
    void detach();

    std::unique_ptr<Framing> const framing;
    SocketSettings const settings;
    String const address;

private:
    // All under the lock.
    bool is_full() const { return std::cmp_greater(bytes_.size(), settings.outbox); }
    bool is_congested() const { return connection_->stream().unsent() >= Connection::chunk_size; }
    void write_out();
    void on_full();
    void end(std::optional<NetEvent::Closed> reason, bool at_once);

    Address const cell_;
    Flusher* const flusher_; // null: the cell writes at once
    Lock lock_;
    std::shared_ptr<Connection> connection_;
    std::string replies_; // control frames that wait for a congested stream
    std::string bytes_;
    std::vector<std::size_t> sizes_; // of its messages, if those may be dropped
    std::vector<Cell*> waiting_;
    std::size_t unsent_ = 0; // at that call, and all that was written since
    bool had_backlog_ = false;
    std::optional<NetEvent::Closed> reason_;
    std::atomic<bool> is_open_{true};
    bool has_new_state_ = false;
};

} // namespace janus::detail
