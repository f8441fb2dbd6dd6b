#pragma once
// ReliableLink delivers frames to another node in order and exactly once, over any number of
// successive streams. Unacknowledged bytes are kept and sent again after a reconnect. Both sides
// count in bytes. It is not thread-safe.

#include <string>

#include <janus/detail/seams/net.hpp>

#include "peer/frames.hpp"

namespace janus::detail {

class ReliableLink {
public:
    // -- sending. Frames are buffered until `flush`, because sharing one write is what makes
    // messages cheap.
    template <class F> void send(F const& frame) { bytes_ += to_frame(frame); }
    void send_framed(std::string_view frame) { bytes_ += frame; }
    void send_message(std::string_view head, std::string_view content)
    {
        append_message(bytes_, head, content);
    }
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

} // namespace janus::detail
