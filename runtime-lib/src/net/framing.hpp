#pragma once
// Framing: how the messages of a socket lie in its bytes. It does no input or output, and any bytes
// are safe to read. One thread reads; what is const is for any.

#include <optional>

#include <janus/net.hpp>

namespace janus::detail {

// RFC 6455, section 7.4. Sockets of all kinds end with one.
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

struct Outgoing {
    std::string_view data;
    bool is_text = true;
    std::string_view name = {}; // of a server-sent event
    std::string_view id = {};
    bool is_framed = false; // already
};

class Framing {
public:
    struct Step {
        std::size_t used = 0; // 0 without an event: it needs more
        std::optional<NetEvent> event = {};
        std::string reply = {}; // to be sent at once
    };

    virtual ~Framing() = default;
    // Of some bytes, which begin with those that were not used the last time.
    virtual Step read(std::string_view bytes) = 0;
    // The other side has finished, behind these.
    virtual Step read_last(std::string_view rest);
    // Bytes that it has used, of a message that is not whole yet.
    virtual std::size_t unfinished() const { return 0; }
    virtual void drop_unfinished() {}

    virtual void write(std::string& out, Outgoing const& message) const = 0;
    // Empty where there is no such thing.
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

    // The highest byte first.
    static std::uint64_t number_in(std::string_view bytes);
    static void append_number(std::string& out, std::uint64_t number, std::size_t bytes);
};

// Throws NetFailure if there is no such framing.
std::unique_ptr<Framing> make_framing(NetFraming const& framing, std::int64_t max_message);

} // namespace janus::detail
