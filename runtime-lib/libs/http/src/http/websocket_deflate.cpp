#include "http/websocket_deflate.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <new>

#include <fmt/format.h>
#include <zlib.h>

#include "http/header_values.hpp"

namespace janus::detail {

namespace {

// The end of an empty block, which the sender removes from each message and the receiver adds.
constexpr std::string_view deflate_tail{"\0\0\xFF\xFF", 4};

// We compress with the smallest window that zlib has, so that nearly every peer can accept it.
constexpr int own_window_bits = 9;
constexpr int min_window_bits = 8;
constexpr int max_window_bits = 15;

// The parameters of one offer or response (RFC 7692, section 7.1).
struct DeflateParameters {
    bool server_no_context_takeover = false;
    bool has_client_max_window_bits = false;
    std::optional<int> server_max_window_bits;
};

std::optional<int> window_bits_in(Option<String> const& value)
{
    for (int bits = min_window_bits; value && bits <= max_window_bits; ++bits) {
        if (value->view() == std::to_string(bits)) {
            return bits;
        }
    }
    return std::nullopt;
}

// Returns nothing for another extension, and if a parameter is unknown, repeated or invalid.
std::optional<DeflateParameters> parse_deflate(std::string_view extension)
{
    HeaderParameters const parts = parse_parameters(extension);
    if (parts.empty() || parts.front().name != "permessage-deflate" || parts.front().value) {
        return std::nullopt;
    }
    DeflateParameters parsed;
    for (auto part = parts.begin() + 1; part != parts.end(); ++part) {
        auto const& [name, value] = *part;
        bool is_valid = false;
        if (name == "server_no_context_takeover") {
            parsed.server_no_context_takeover = true;
            is_valid = !value;
        } else if (name == "client_no_context_takeover") {
            is_valid = !value;
        } else if (name == "server_max_window_bits") {
            parsed.server_max_window_bits = window_bits_in(value);
            is_valid = parsed.server_max_window_bits.has_value();
        } else if (name == "client_max_window_bits") {
            parsed.has_client_max_window_bits = true;
            is_valid = !value || window_bits_in(value);
        }
        if (!is_valid || std::ranges::count(parts, name, &HeaderParameter::name) > 1) {
            return std::nullopt;
        }
    }
    return parsed;
}

// Calls deflateEnd or inflateEnd at the end of the scope.
using ZlibGuard = std::unique_ptr<z_stream, int (*)(z_stream*)>;

void set_input(z_stream& stream, std::string_view input)
{
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(input.data()));
    stream.avail_in = static_cast<uInt>(input.size());
}

// Calls deflate or inflate once, appends what it produces to `output`, and returns its status.
int run_zlib(int (*step)(z_stream*, int), z_stream& stream, std::string& output)
{
    std::array<char, 16'384> piece;
    stream.next_out = reinterpret_cast<Bytef*>(piece.data());
    stream.avail_out = piece.size();
    int const status = step(&stream, Z_SYNC_FLUSH);
    output.append(piece.data(), piece.size() - stream.avail_out);
    return status;
}

} // namespace

std::optional<std::string> accept_deflate_offer(std::string_view offers)
{
    for (std::string_view const text : list_elements(offers)) {
        std::optional<DeflateParameters> const offer = parse_deflate(text);
        if (offer && !offer->server_max_window_bits) {
            return std::string(deflate_offer);
        }
        if (offer && *offer->server_max_window_bits >= own_window_bits) {
            return fmt::format("{}; server_max_window_bits={}", deflate_offer, own_window_bits);
        }
    }
    return std::nullopt;
}

bool is_valid_deflate_response(std::string_view response)
{
    std::vector<std::string_view> const extensions = list_elements(response);
    std::optional<DeflateParameters> const accepted =
        extensions.size() == 1 ? parse_deflate(extensions.front()) : std::nullopt;
    // A server may limit the client's window only if the client has offered that.
    return accepted && accepted->server_no_context_takeover &&
           !accepted->has_client_max_window_bits;
}

std::string deflate_message(std::string_view message)
{
    constexpr int memory_level = 4; // 8 KiB, which is plenty for so small a window
    z_stream stream{};
    if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, -own_window_bits, memory_level,
                     Z_DEFAULT_STRATEGY) != Z_OK) {
        throw std::bad_alloc();
    }
    ZlibGuard const guard(&stream, &deflateEnd);
    set_input(stream, message);
    std::string payload;
    do {
        run_zlib(&deflate, stream, payload);
    } while (stream.avail_out == 0);
    payload.resize(payload.size() - deflate_tail.size());
    return payload;
}

std::optional<std::string> inflate_message(std::string_view payload, std::size_t max_size)
{
    constexpr int block_has_ended = 128; // a flag in z_stream::data_type
    std::string message;
    if (payload.empty()) {
        return message;
    }
    z_stream stream{};
    if (inflateInit2(&stream, -max_window_bits) != Z_OK) {
        throw std::bad_alloc();
    }
    ZlibGuard const guard(&stream, &inflateEnd);
    for (std::string_view const input : {payload, deflate_tail}) {
        set_input(stream, input);
        do {
            int const status = run_zlib(&inflate, stream, message);
            if (status != Z_OK && status != Z_STREAM_END && status != Z_BUF_ERROR) {
                return std::nullopt;
            }
            bool const is_between_blocks =
                status == Z_STREAM_END || (stream.data_type & block_has_ended) != 0;
            if (message.size() > max_size || (is_between_blocks && stream.avail_in == 0)) {
                return message;
            }
            // More blocks may follow a final one, and refer back to it (RFC 7692, section 7.2.1).
            if (status == Z_STREAM_END) {
                inflateResetKeep(&stream);
            }
        } while (stream.avail_in != 0 || stream.avail_out == 0);
    }
    return std::nullopt;
}

} // namespace janus::detail
