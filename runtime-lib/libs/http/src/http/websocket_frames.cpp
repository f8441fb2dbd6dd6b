#include "http/websocket_frames.hpp"

#include <openssl/rand.h>

#include "http/websocket_deflate.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

void append_masked(std::string& out, std::string_view bytes, std::string_view mask)
{
    out += bytes;
    char* const added = out.data() + out.size() - bytes.size();
    for (std::size_t i = 0; !mask.empty() && i < bytes.size(); ++i) {
        added[i] ^= mask[i % 4];
    }
}

bool may_be_sent(std::int64_t code)
{
    return (code >= 1'000 && code <= 1'014 && (code < 1'004 || code > 1'006)) ||
           (code >= 3'000 && code < 5'000);
}

class WebSocketFrames final : public Framing {
public:
    explicit WebSocketFrames(WebSocketParameters parameters)
        : parameters_(parameters), max_size_(static_cast<std::size_t>(std::clamp<std::int64_t>(
                                       parameters.max_message, 0, INT32_MAX)))
    {}

    Step read(std::string_view bytes) override
    {
        if (bytes.size() < 2) {
            return {};
        }
        auto const first = static_cast<std::uint8_t>(bytes[0]),
                   second = static_cast<std::uint8_t>(bytes[1]);
        if (char const* const why = frame_error(first, second)) {
            return ended(protocol_error, why);
        }
        std::uint64_t size = second & 127U;
        std::size_t const width = size == 127 ? 8 : size == 126 ? 2 : 0;
        std::size_t const head = 2 + width + (parameters_.is_client ? 0 : 4);
        size = width == 0 ? size : number_in(bytes.substr(2, width));
        if (!(first & control_bit) && size > max_size_ - message_.size()) {
            return too_large(max_size_);
        }
        if (bytes.size() < head + size) {
            return {};
        }
        std::string control;
        append_masked(first & control_bit ? control : message_, bytes.substr(head, size),
                      bytes.substr(2 + width, head - 2 - width));
        Step step = first & control_bit ? on_control_frame(first & opcode_bits, control)
                                        : on_data_frame(first);
        step.used = head + size;
        return step;
    }

    Step read_last(std::string_view) override
    {
        return ended(abnormal_closure, "closed without a close frame");
    }

    std::size_t unfinished() const override { return message_.size(); }
    void drop_unfinished() override { std::string().swap(message_); }

    void write(std::string& out, Outgoing const& message) const override
    {
        if (message.is_text && !is_utf8(message.data)) { // The peer would close on invalid UTF-8.
            return write(out, {as_utf8(message.data)});
        }
        unsigned const opcode = message.is_text ? text_frame : binary_frame;
        parameters_.compresses&& message.data.size() >= 128
            ? append_frame(out, opcode | compressed_bit, deflate_message(message.data))
            : append_frame(out, opcode, message.data);
    }

    std::string ping() const override { return control_frame(ping_frame, {}); }

    std::string closing_bytes(NetEvent::Closed const& closed) const override
    {
        std::string payload;
        if (may_be_sent(closed.code)) {
            append_number(payload, static_cast<std::uint64_t>(closed.code), 2);
            std::string_view reason = closed.reason.view().substr(0, 123);
            while (!String(reason).is_valid_utf8()) {
                reason.remove_suffix(1);
            }
            payload += reason;
        }
        return control_frame(close_frame, payload);
    }

private:
    // The opcodes and flags in the first byte of a frame.
    static constexpr unsigned text_frame = 1, binary_frame = 2, close_frame = 8, ping_frame = 9;
    static constexpr unsigned control_bit = 8, opcode_bits = 15, reserved_bits = 0x30,
                              compressed_bit = 0x40, final_bit = 0x80;

    char const* frame_error(unsigned first, unsigned second) const
    {
        bool const is_control = first & control_bit, continues = (first & opcode_bits) == 0;
        if ((first & reserved_bits) || (first & 7) > 2 ||
            ((first & compressed_bit) && (!parameters_.compresses || is_control || continues))) {
            return "a frame has an unknown opcode or a reserved bit set";
        }
        if ((second >= 128) == parameters_.is_client) {
            return parameters_.is_client ? "a frame from the server is masked"
                                         : "a frame from the client is not masked";
        }
        if (is_control) {
            return (first & final_bit) && (second & 127) <= 125 ? nullptr
                                                                : "a control frame is too long";
        }
        return continues == (first_frame_byte_ != 0) ? nullptr : "fragments are out of order";
    }

    Step on_data_frame(unsigned first)
    {
        first_frame_byte_ = first_frame_byte_ != 0 ? first_frame_byte_ : first;
        if (!(first & final_bit)) {
            return {};
        }
        unsigned const kind = std::exchange(first_frame_byte_, 0);
        std::optional<std::string> whole = std::exchange(message_, {});
        if (kind & compressed_bit) {
            whole = inflate_message(*whole, max_size_);
        }
        return !whole                      ? ended(invalid_data, "a message cannot be decompressed")
               : whole->size() > max_size_ ? too_large(max_size_)
               : kind & text_frame         ? text(0, *whole)
                                           : binary(0, *whole);
    }

    Step on_control_frame(unsigned opcode, std::string_view payload) const
    {
        if (opcode != close_frame) {
            return opcode == ping_frame ? Step{.reply = control_frame(ping_frame + 1, payload)}
                                        : Step{.is_pong = true};
        }
        auto const code = static_cast<std::int64_t>(number_in(payload.substr(0, 2)));
        if (!may_be_sent(code)) {
            return payload.empty() ? ended(no_status, {})
                                   : ended(protocol_error, "the close code is invalid");
        }
        String const reason(payload.substr(2));
        return reason.is_valid_utf8() ? ended(code, reason)
                                      : ended(invalid_data, "the close reason is not valid UTF-8");
    }

    std::string control_frame(unsigned opcode, std::string_view payload) const
    {
        std::string out;
        append_frame(out, opcode, payload);
        return out;
    }

    void append_frame(std::string& out, unsigned kind, std::string_view payload) const
    {
        std::size_t const width = payload.size() < 126 ? 0 : payload.size() < 65'536 ? 2 : 8;
        out += static_cast<char>(kind | final_bit);
        out += static_cast<char>((width == 0   ? payload.size()
                                  : width == 2 ? 126
                                               : 127) |
                                 (parameters_.is_client ? 128 : 0));
        append_number(out, payload.size(), width);
        if (!parameters_.is_client) {
            out += payload;
            return;
        }
        std::string mask(4, '\0');
        RAND_bytes(reinterpret_cast<unsigned char*>(mask.data()), 4);
        append_masked(out += mask, payload, mask);
    }

    WebSocketParameters const parameters_;
    std::size_t const max_size_;
    unsigned first_frame_byte_ = 0; // 0 between messages
    std::string message_;
};

} // namespace

std::unique_ptr<Framing> websocket_framing(WebSocketParameters parameters)
{
    return std::make_unique<WebSocketFrames>(parameters);
}

} // namespace janus::detail
