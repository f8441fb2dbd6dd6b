#pragma once
// Framing converts between a socket's messages and its bytes. It does no I/O and accepts any bytes.
// One thread may read at a time, and any thread may call the const methods.

#include <optional>

#include <janus/net.hpp>

namespace janus::detail {

// The close codes of RFC 6455, section 7.4. Sockets of every kind report them.
enum CloseCode : std::int64_t {
    normal_closure = 1'000,
    going_away = 1'001,
    protocol_error = 1'002,
    no_status = 1'005,
    abnormal_closure = 1'006,
    invalid_data = 1'007,
    policy_violation = 1'008,
    too_big = 1'009,
    internal_error = 1'011,
    try_again_later = 1'013
};

/// A message to send. Its views must stay valid during the call that takes it.
struct Outgoing {
    std::string_view data;
    bool is_text = true;
    std::string_view name = {}; // `name` and `id` are used only by server-sent events
    std::string_view id = {};
    bool is_framed = false; // whether `data` already includes its framing
};

class Framing {
public:
    /// The result of one read. The event `Closed` ends the socket.
    struct Step {
        std::size_t used = 0; // bytes consumed; 0 without an event means that more input is needed
        std::optional<NetEvent> event = {};
        std::string reply = {}; // bytes to send at once, such as a pong
        bool is_pong = false;   // whether the peer has replied to a ping
    };

    virtual ~Framing() = default;
    // Parses at most one message. `bytes` begins with what the previous call did not consume.
    virtual Step read(std::string_view bytes) = 0;
    // Handles the end of the stream. `rest` holds the bytes that were not consumed.
    virtual Step read_last(std::string_view rest);
    // Returns the number of consumed bytes that are buffered for an incomplete message.
    virtual std::size_t unfinished() const { return 0; }
    virtual void drop_unfinished() {}

    /// Appends the message with its framing to `out`.
    virtual void write(std::string& out, Outgoing const& message) const = 0;
    // These return the bytes of a ping and of a close, or nothing if the framing has none.
    virtual std::string ping() const { return {}; }
    virtual std::string closing_bytes(NetEvent::Closed const&) const { return {}; }

protected:
    static Step ended(std::int64_t code, String reason)
    {
        return {0, NetEvent{NetEvent::Closed{std::move(reason), code}}};
    }
    static Step text(std::size_t used, std::string_view bytes);
    static Step binary(std::size_t used, std::string_view bytes)
    {
        return {used, NetEvent{NetEvent::Binary{Bytes(bytes)}}};
    }
    static Step too_large(std::size_t max_size);

    // These read and write big-endian numbers.
    static std::uint64_t number_in(std::string_view bytes);
    static void append_number(std::string& out, std::uint64_t number, std::size_t bytes);
};

// Throws NetFailure if the width of a length prefix is not between 1 and 8.
std::unique_ptr<Framing> make_framing(NetFraming const& framing, std::int64_t max_message);

} // namespace janus::detail
