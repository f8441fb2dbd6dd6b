#pragma once
// The connection to another node, and the decision when to write to it. docs/internals/links.md
// describes the protocol.

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "message/runtime.hpp"
#include "peer/cluster_thresholds.hpp"
#include "peer/link/send_queue.hpp"
#include "peer/peer_context.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

/// A stream to another node, with the bytes that have arrived on it.
struct LinkConnection {
    std::unique_ptr<Stream> stream;
    std::uint64_t number = 0; // tells its bytes from those of a connection that it has replaced
    FrameReader reader{};
    bool has_ended = false;
    Duration silence{};           // since the last byte, in whole heartbeat intervals
    bool skips_heartbeat = false; // in the present interval
};

/// Link keeps one connection to another node open for as long as both are members. It dials or
/// accepts, exchanges the handshake, sends heartbeats, replaces a connection that has failed or
/// fallen silent, and resumes the ReliableLink on the next connection. The protocol is described in
/// docs/internals/links.md. Use it only in the peer's turn, except where noted.
class Link {
public:
    /// A link between members sends a heartbeat only in every other interval. That allows a delay
    /// of 3 s, and a member that pauses for longer is evicted anyway.
    static constexpr Duration heartbeat_interval = seconds(1);
    /// A connection is closed after this time without a byte. Several heartbeats fit into it, so
    /// that a lost packet or a short pause of the other node does not close a healthy connection.
    static constexpr Duration silence_limit = seconds(5);

    Link(PeerContext const& context, ReliableLink& reliable);

    // -- membership

    /// Opens the link, because the other node is a member. With a non-empty `address`, the other
    /// node is certain to know this node, so that a connection is expected.
    void open(std::string address);
    /// Closes the link for good, and discards the bytes in flight.
    void close();
    /// Returns a closed link to its initial state, so that it can serve another client.
    void reset();
    /// Stops reading, and makes `has_failed` true. Only a link of a client may be given up.
    void give_up() noexcept;
    /// Returns whether the peer must now treat the other side as lost. No membership decides that
    /// for the link of a client.
    bool has_failed() const noexcept { return has_failed_; }
    /// Returns whether the link has a working connection. Any thread may call it.
    bool is_connected() const noexcept { return is_connected_.load(); }
    /// Returns whether the link has been opened and not closed. It may still lack a connection.
    bool is_open() const noexcept
    {
        return !std::holds_alternative<Unopened>(state_) && !std::holds_alternative<Closed>(state_);
    }
    /// Returns whether the link has had no working connection for longer than `silence_limit`. Any
    /// thread may call it.
    bool is_reported_down() const noexcept { return is_reported_down_.load(); }

    // -- events

    /// Handles a connection that the other node has dialled, and on which it has sent `hello`.
    void on_accepted(LinkConnection connection, Hello hello);
    /// Makes a client's link use this connection instead of dialling, unless it has a working one.
    /// The connection's bytes must already be passed to `on_bytes`. Call `open` afterwards.
    void adopt(LinkConnection connection);
    /// Handles the bytes of a connection. An empty piece marks the end of the connection.
    void on_bytes(std::uint64_t connection, std::string_view piece);
    /// Call it once in each heartbeat interval.
    void on_heartbeat_due();
    bool has_work() const noexcept
    {
        return has_unread_ || has_failed_ || unwritten() != 0 || redial_.has_fired() ||
               ack_timer_.has_fired();
    }
    /// Dials again if the backoff is over.
    void redial_if_due();

    // -- traffic
    bool has_unread() const noexcept { return has_unread_; }
    std::size_t unread_bytes() const noexcept;
    /// Returns the next counted frame, which is valid until the next call of a non-const function.
    std::optional<Frame> next_frame();
    /// Returns the number of bytes that `flush` would write.
    std::size_t unwritten() const noexcept { return is_up() ? reliable_.unwritten() : 0; }
    /// Returns whether so much is queued that waiting for more frames would save nothing.
    bool has_large_write() const noexcept
    {
        return unwritten() >= ClusterThresholds::large_write_bytes();
    }
    /// Writes the queued frames. An acknowledgement goes with them, or else after a delay.
    void flush();
    /// Returns the stream of the working connection, or null if there is none.
    Stream* stream() const noexcept;

private:
    struct Unopened {};
    // The link waits for the next attempt.
    struct Down {
        std::optional<LinkConnection> adopted; // the attempt uses it instead of dialling
    };
    struct Dialling {
        std::optional<std::unique_ptr<Stream>> result; // holds null if the attempt has failed
    };
    struct Handshaking {
        LinkConnection connection;
    };
    struct Up {
        LinkConnection connection;
    };
    struct Closed {};
    // A connection from the other node that has not been answered yet.
    struct Offer {
        LinkConnection connection;
        Hello hello;
    };

    PolledTask<> keep_connected();
    PolledTask<> dial_until_up(bool must_wait);
    PolledTask<bool> dial();
    PolledTask<bool> shake_hands(LinkConnection connection);
    bool accept_offer();
    bool accept_reply(Option<Hello> const& hello) const;
    bool resume(LinkConnection&& connection, Hello const& hello);
    Hello own_hello(std::uint64_t attempt) const;
    void on_dialled(std::unique_ptr<Stream> stream, bool is_refused);
    void on_silence();
    void set_connected(bool is_now_connected);
    void drop_connection();
    void fail(std::string_view received);

    bool is_dialler() const noexcept
    {
        return context_.is_client_link() ? context_.is_on_client() : context_.self < context_.node;
    }
    bool is_up() const noexcept { return std::holds_alternative<Up>(state_); }
    LinkConnection* connection() noexcept;

    PeerContext const& context_;
    ReliableLink& reliable_;
    std::variant<Unopened, Down, Dialling, Handshaking, Up, Closed> state_;
    std::string address_;
    std::optional<Offer> offer_;
    std::uint64_t latest_attempt_ = 0; // the highest `Hello::attempt` of the other node
    bool has_unread_ = false;          // the working connection may have a frame to read
    bool has_sent_types_ = false;
    bool has_been_up_ = false;
    bool has_failed_ = false;
    std::atomic<bool> is_connected_{false};
    bool is_ack_requested_ = false;
    Duration without_contact_; // since the last byte on a working connection, like `silence`
    std::atomic<bool> is_reported_down_{false};
    PeerTimer redial_;
    PeerTimer ack_timer_;
    std::optional<PolledTask<>> task_; // runs `keep_connected` while the link is open
};

/// Pacing decides when a peer trades a few microseconds of latency for fewer system calls and
/// thread wake-ups. It does nothing in simulations, which have no workers. Use it only in the
/// peer's turn.
class Pacing {
public:
    /// Queues the cell after the other work of its worker. If it returns true, the turn must end.
    static bool try_yield(Cell& cell);
    /// Yields like `try_yield` while the worker's other actors may add messages, so that more of
    /// them share one write. It yields only for as long as the number of `unwritten` bytes grows,
    /// and gives up sooner if a caller waits for one of them.
    bool try_yield_for_more(Cell& cell, std::size_t unwritten, bool is_awaited);
    /// Makes the worker spin briefly before it sleeps. Call it after sending a request or a reply,
    /// because the next frame often arrives sooner than a thread could wake up.
    static void expect_input();

private:
    Duration waiting_since_;
    std::size_t last_unwritten_ = 0; // at the last yield, or 0 after a write
    int idle_yields_ = 0;            // the consecutive yields during which nothing was added
};

} // namespace janus::detail
