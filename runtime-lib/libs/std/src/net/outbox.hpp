#pragma once
// The send queues of sockets, and the services that write them in batches.

#include <deque>

#include "actor/signals.hpp"
#include "net/connection.hpp"
#include "net/framing.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Outbox;

// Flusher batches socket writes by writing outboxes once actors pause in sending. A system call
// costs as much as a hundred messages, so several messages to one socket should share one call. A
// node has one flusher for each worker, and they live as long as the node.
class Flusher final : public Service {
public:
    using Service::Service;

    // Schedules an outbox that has received its first message. Any thread may call it.
    void add(std::shared_ptr<Outbox> outbox);
    // Reports a further message to a scheduled outbox, which delays the next write a little.
    void mark_active() noexcept { has_more_.store(true, std::memory_order_relaxed); }

    std::string_view name() const noexcept override { return "flusher"; }
    bool has_work() noexcept override;
    Turn work() override;

private:
    std::int64_t clock() const;
    // Returns the oldest outbox if it was added by `added_until`, and null otherwise.
    std::shared_ptr<Outbox> dequeue(std::int64_t added_until);

    std::atomic<bool> has_more_{false};
    std::atomic<std::int64_t> writing_{0}; // total nanoseconds spent in writes
    Lock lock_;
    // The scheduled outboxes, each with the `clock()` time at which it was added.
    std::deque<std::pair<std::shared_ptr<Outbox>, std::int64_t>> waiting_;
};

/// The options of one socket, whatever its framing is.
struct SocketSettings {
    NetSlow slow = NetSlow::close;
    std::int64_t outbox = default_outbox;
    std::int64_t idle = 0; // milliseconds without input until the socket closes, or 0 for never
    std::int64_t ping = 0; // milliseconds without input until a ping is sent, or 0 for never
    bool half_open = false;
    bool was_accepted = false; // true on the server's side
    String protocol = {};
    String address = {}; // the client behind a proxy, or empty to use the connection's address
};

// Outbox is the send queue of a socket, shared by all of its handles. Messages collect here until a
// Flusher writes them, so that many messages leave in one system call. Any thread may use it.
class Outbox : public std::enable_shared_from_this<Outbox> {
public:
    Outbox(std::shared_ptr<Connection> connection, std::unique_ptr<Framing> socket_framing,
           SocketSettings socket_settings, Address cell, Flusher* flusher)
        : framing(std::move(socket_framing)), settings(std::move(socket_settings)),
          address(settings.address.is_empty() ? connection->address() : settings.address),
          cell_(cell), flusher_(flusher), connection_(std::move(connection))
    {}

    /// Queues a message, or drops it if sending has ended. A full queue follows `settings.slow`.
    void send(Outgoing const& message);
    // Each of these three ends sending. If several give a reason, the first one is reported.
    void close(NetEvent::Closed reason);
    void abort(NetEvent::Closed reason);
    void finish();
    bool is_open() const { return is_open_; }
    // Returns whether all data has been sent. If not, the running cell is woken once it has been.
    bool poll_sent();

    // Writes the queue unless the stream has unsent bytes, in which case the socket's cell writes
    // it later.
    void write_if_possible();

    // Only the socket's cell calls the following methods.

    // Returns whether `flush` has something to write or a change of state to report.
    bool is_due();
    /// Sends a frame that the peer has asked for, such as a pong, ahead of the queued messages.
    /// While the stream is congested the replies wait here. If they exceed 64 KiB, the older ones
    /// are dropped, which RFC 6455, section 5.5.3, allows.
    void send_reply(std::string_view frame);
    /// Sends a ping, unless the stream is congested and the peer could not see the ping anyway.
    void send_ping();
    // Writes the queue if the stream is ready. Returns the reason if the socket has been closed.
    std::optional<NetEvent::Closed> flush();
    // Exempts the connection from eviction, because the peer has sent a complete message.
    void on_message_received();
    /// Describes the bytes that the peer had not acknowledged at the previous call.
    enum class Backlog : std::uint8_t { none, draining, stalled };
    /// Reports whether the peer has read any of its backlog since the previous call.
    Backlog check_backlog();
    void on_pong();
    /// Returns the written bytes that no pong has confirmed. The peer may still be reading them
    /// from a buffer of its own or of a proxy.
    std::size_t unconfirmed_bytes();
    // Releases the connection when the cell ends.
    void detach();

    std::unique_ptr<Framing> const framing;
    SocketSettings const settings;
    String const address;

private:
    // The caller of these methods holds `lock_`.
    bool is_full() const { return std::cmp_greater(bytes_.size(), settings.outbox); }
    bool is_congested() const { return connection_->stream().unsent() >= Connection::chunk_size; }
    void write_out();
    void on_full();
    void end(std::optional<NetEvent::Closed> reason, bool at_once);

    Address const cell_;
    Flusher* const flusher_; // null if the cell writes at once
    Lock lock_;
    std::shared_ptr<Connection> connection_;
    std::string replies_; // control frames that wait for a congested stream
    std::string bytes_;
    std::vector<std::size_t> sizes_; // sizes of the queued messages, kept only for `drop_oldest`
    std::vector<Cell*> waiting_;     // cells that wait in `NetSocket::flush`
    std::size_t unsent_ = 0;         // the backlog at the last `check_backlog`, plus later writes
    bool had_backlog_ = false;
    std::size_t unconfirmed_bytes_ = 0;
    std::size_t bytes_since_ping_ = 0;
    std::size_t unanswered_pings_ = 0;
    std::optional<NetEvent::Closed> reason_;
    std::atomic<bool> is_open_{true};
    bool has_new_state_ = false;
};

} // namespace janus::detail
