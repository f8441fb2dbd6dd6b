#pragma once
// The two lanes in which frames wait until the other node has acknowledged them. Most frames go
// straight to the ReliableLink, while large frames, and those that must not overtake them, pass
// through the BulkLane.

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include <janus/detail/seams/net.hpp>

#include "peer/cluster_thresholds.hpp"
#include "peer/frames.hpp"
#include "peer/peer_context.hpp"

namespace janus::detail {

/// ReliableLink delivers frames to another node in order and exactly once, over any number of
/// successive streams. Unacknowledged bytes are kept and sent again after a reconnect. Both sides
/// count in bytes. It is not thread-safe.
class ReliableLink {
public:
    // -- sending

    /// Frames are buffered until `flush`, because sharing one write is what makes messages cheap.
    template <class F> void send(F const& frame) { bytes_ += to_frame(frame); }
    void send_framed(std::string_view frame) { bytes_ += frame; }
    void send_message(std::string_view head, std::string_view content)
    {
        append_message(bytes_, head, content);
    }
    /// Asks for a prompt acknowledgement of everything that has been queued.
    void request_ack() { send_framed(framed(FrameKind::ack_request, {})); }
    std::size_t unwritten() const noexcept { return bytes_.size() - written_; }
    /// Writes the buffered frames, and acknowledges the bytes that have been received.
    void flush(Stream& stream);

    /// Handles an acknowledgement of `count` bytes in total. Returns false if `count` is less than
    /// an earlier acknowledgement or more than was queued.
    bool on_ack(std::uint64_t count);
    /// Prepares to continue on a new stream after the handshake, in which the other node reported
    /// that it has received `count` bytes. Returns false if that count is impossible.
    bool resume(std::uint64_t count);
    std::size_t unacked_bytes() const noexcept { return bytes_.size() - acked_bytes_; }
    /// Returns the total number of bytes that have been queued on this link.
    std::uint64_t end() const noexcept { return dropped_ + bytes_.size(); }

    // -- receiving

    /// Counts a received frame towards the next acknowledgement.
    void count_received(Frame const& frame) noexcept { received_ += frame.size(); }
    std::uint64_t received() const noexcept { return received_; }
    std::uint64_t bytes_to_ack() const noexcept { return received_ - ack_sent_; }

private:
    std::string bytes_;
    std::uint64_t dropped_ = 0;   // acknowledged bytes already removed from `bytes_`
    std::size_t acked_bytes_ = 0; // length of the acknowledged prefix of `bytes_`
    std::size_t written_ = 0;     // length of the prefix that was written to the current stream
    std::uint64_t received_ = 0;
    std::uint64_t ack_sent_ = 0;
};

/// A position in what has been queued for another node, in bytes for each of the two lanes.
struct SendPosition {
    std::uint64_t reliable = 0;
    std::uint64_t bulk = 0;
};

/// A frame that is made only when its turn comes, so that its bytes need no memory until then.
struct LazyFrame {
    std::size_t size = 0;
    std::function<std::string()> make; ///< It must return exactly `size` bytes.
};

/// BulkLane holds large frames, and the frames that must not overtake them. SendQueue feeds them to
/// the ReliableLink in pieces, as fast as the other node acknowledges them, so that frames for
/// other receivers can pass in between.
struct BulkLane {
    /// The receiver under which replies are queued, and other frames that any frame may overtake.
    static constexpr Address unordered{};
    /// The receiver under which the frames of `Peers::send` are queued. No actor has generation 0.
    static constexpr Address features{nullptr, 0, 1};

    static constexpr std::size_t max_unacked_bytes = std::size_t{1} << 20; // 16 pieces

    using Entry = std::variant<std::string, LazyFrame>;

    std::deque<std::pair<std::uint64_t, Entry>> waiting; // with the keys of their receivers
    std::map<std::uint64_t, std::size_t> receivers; // number of queued frames for each receiver
    std::size_t fed = 0;                            // bytes of the first frame that have been sent
    std::size_t size = 0;
    std::uint64_t total_fed = 0;
    std::uint64_t last_piece_end = 0; // the link's position after the last piece
};

/// SendQueue holds the frames for another node until that node has acknowledged them. Use it only
/// in the peer's turn.
class SendQueue {
public:
    /// Queues a small frame, which may overtake the frames in the bulk lane.
    template <class F> void send(F const& frame) { reliable_.send(frame); }
    /// Queues a frame after all earlier frames for the same receiver.
    void send_to(Address receiver, std::string frame);
    /// Queues a reply. Replies have no order among themselves.
    void send_reply(std::string frame);
    void send_reply(LazyFrame frame) { add_to_bulk(BulkLane::unordered, std::move(frame)); }
    /// Works like `send_to`, but the frame overtakes no other frame. Every report of an actor's end
    /// needs that, because the actor's last messages and replies may have any receiver.
    void send_after_all(Address receiver, std::string frame);
    /// Returns whether a frame of this size for `receiver` must pass through the bulk lane.
    bool needs_bulk_lane(Address receiver, std::size_t size) const
    {
        return size > ClusterThresholds::bulk_piece_bytes() ||
               (!bulk_.waiting.empty() && bulk_.receivers.contains(receiver_key(receiver)));
    }
    ReliableLink& reliable() noexcept { return reliable_; }

    /// Returns whether the bulk lane has bytes, and the reliable link has capacity for a piece.
    bool can_feed() const noexcept
    {
        return bulk_.size != 0 && reliable_.unacked_bytes() < BulkLane::max_unacked_bytes;
    }
    /// Moves pieces from the bulk lane to the reliable link, and returns whether there were any.
    bool feed();

    std::size_t unacked_bytes() const noexcept { return reliable_.unacked_bytes() + bulk_.size; }
    /// Returns the position after everything that has been queued.
    SendPosition end() const noexcept { return {reliable_.end(), bulk_.total_fed + bulk_.size}; }
    /// Returns whether the other node has acknowledged everything before `position`. While pieces
    /// are in transit, it may return false for a little longer than necessary.
    bool is_acked(SendPosition position) const noexcept;
    /// Keeps `token` until everything that has been queued so far is acknowledged.
    void keep_until_acked(std::shared_ptr<void const> token);
    /// Destroys the tokens whose frames have been acknowledged.
    void release_acked_tokens();

private:
    struct Token {
        SendPosition end;
        std::shared_ptr<void const> token;
    };

    void add_to_bulk(Address to, BulkLane::Entry frame);
    void feed_piece();

    ReliableLink reliable_;
    BulkLane bulk_;
    std::deque<Token> tokens_; // the oldest first
};

} // namespace janus::detail
