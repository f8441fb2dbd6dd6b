#pragma once
// Connection: a Stream for those who run on workers. What comes is kept, up to 64 KiB, and wakes
// the one cell that reads it. Any thread may write.

#include <janus/detail/seams/net.hpp>

#include "net/waiting.hpp"

namespace janus::detail {

class Connection {
public:
    static constexpr std::size_t chunk_size = std::size_t{64} << 10;
    static constexpr std::int64_t stall_timeout_ms = 2'000; // milliseconds

    static std::shared_ptr<Connection> open(std::shared_ptr<Net> net,
                                            std::unique_ptr<Stream> stream);

    Stream& stream() const { return *stream_; }
    String const& address() const { return address_; }
    // Also when all that was written has left.
    void wake_reader() const;
    void set_reader(Cell* cell) { reader_ = cell; }

    // -- of its reader
    // `fetch` would find bytes, or the end.
    bool has_input() const { return has_input_; }
    // Adds to `unread`. False at the end.
    bool fetch();
    std::string_view unread() const { return std::string_view(unread_).substr(consumed_bytes_); }
    void consume(std::size_t bytes);
    // The other side sends no more, and why not, if it has not finished in order.
    bool has_ended() const { return has_ended_; }
    std::string const& failure() const { return failure_; }

    // These throw NetFailure. Waits and fetches; false at the end.
    Task<bool> receive(Deadline deadline);
    // Until the network has taken what was written. Each `chunk_size` has so many milliseconds.
    Task<> sent(std::int64_t timeout_ms);

    // Since when it has no request, or a stalled one; of a socket whose client has never sent
    // a message, since when it has got nothing either. Closing it would lose nothing.
    std::atomic<std::int64_t> idle_since{no_deadline};

private:
    void on_received(std::string_view piece);

    std::shared_ptr<Net> net_; // outlives the stream
    std::unique_ptr<Stream> stream_;
    String address_;
    std::atomic<Cell*> reader_{nullptr};
    std::atomic<bool> has_input_{false};
    std::atomic<bool> has_ended_{false};
    std::string failure_;
    Lock lock_;
    std::string arrived_;
    std::string unread_;
    std::size_t consumed_bytes_ = 0; // of those
};

} // namespace janus::detail
