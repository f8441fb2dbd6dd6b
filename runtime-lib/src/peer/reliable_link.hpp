#pragma once
// Session: the frames between this node and another one, in order and each once, over any number of
// streams that come and go. What the other side has not confirmed is kept and sent anew; both count
// in bytes. One thread at a time uses it.

#include <memory>
#include <string>

#include <janus/detail/seams/net.hpp>

#include "peer/frames.hpp"

namespace janus::detail {

class ReliableLink {
public:
    // Frames gather until `flush`: one write for many is what makes messages cheap.
    template <class F> void send(F const& frame) { bytes_ += to_frame(frame); }
    void send_framed(std::string_view frame) { bytes_ += frame; }
    void send_message(std::string_view head, std::string_view content)
    {
        append_message(bytes_, head, content);
    }
    std::size_t unwritten() const noexcept { return stream_ ? bytes_.size() - written_ : 0; }
    // Also confirms what has come.
    void flush();
    // See Stream.
    bool poll(std::function<bool()> const& goes_on) { return stream_ && stream_->poll(goes_on); }

    // Both sides have said hello; this is how much of ours has come. False if it can never have
    // been so much.
    bool connect(std::unique_ptr<Stream> stream, std::uint64_t count);
    void disconnect() noexcept { stream_ = nullptr; }
    bool is_connected() const noexcept { return stream_ != nullptr; }

    // One of the other side's, which counts.
    void count_received(Frame const& frame) noexcept { received_ += frame.size(); }
    std::uint64_t received() const noexcept { return received_; }
    std::uint64_t bytes_to_ack() const noexcept { return stream_ ? received_ - ack_sent_ : 0; }
    // False if there can never have been so much.
    bool on_ack(std::uint64_t count);
    std::size_t unacked_bytes() const noexcept { return bytes_.size() - acked_bytes_; }
    // Bytes since its beginning.
    std::uint64_t end() const noexcept { return dropped_ + bytes_.size(); }

private:
    std::unique_ptr<Stream> stream_;
    std::string bytes_;
    std::uint64_t dropped_ = 0;   // before those
    std::size_t acked_bytes_ = 0; // of those
    std::size_t written_ = 0;
    std::uint64_t received_ = 0;
    std::uint64_t ack_sent_ = 0;
};

} // namespace janus::detail
