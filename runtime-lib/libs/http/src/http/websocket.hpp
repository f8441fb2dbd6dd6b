#pragma once
// The frames of WebSocket (RFC 6455) and their compression. websocket.cpp also has the opening
// handshake, whose functions <janus/http.hpp> declares.

#include <optional>
#include <string>
#include <string_view>

#include "net/framing.hpp"

namespace janus::detail {

// -- the extension permessage-deflate (RFC 7692)
// No message refers to an earlier one, so a connection keeps no state for the extension. The
// functions are pure.

/// The Sec-WebSocket-Extensions header of our client.
inline constexpr std::string_view deflate_offer =
    "permessage-deflate; server_no_context_takeover; client_no_context_takeover";

/// Returns the server's response to the first offer in a Sec-WebSocket-Extensions header that it
/// can accept, or nothing if it declines all of them.
std::optional<std::string> accept_deflate_offer(std::string_view offers);

/// Returns whether a server's Sec-WebSocket-Extensions header is a valid response to
/// `deflate_offer`.
bool is_valid_deflate_response(std::string_view response);

/// Returns the payload of a compressed message.
std::string deflate_message(std::string_view message);

/// Returns the message in a compressed payload, or nothing if the payload is damaged or truncated.
/// Stops early once the result is longer than `max_size` bytes.
std::optional<std::string> inflate_message(std::string_view payload, std::size_t max_size);

// -- frames

/// What the handshake has negotiated, and the size limit of a received message in bytes.
struct WebSocketParameters {
    bool is_client = false;
    bool compresses = false;
    std::int64_t max_message = default_max_message;
};

/// Returns the framing of one connection whose handshake has succeeded.
std::unique_ptr<Framing> websocket_framing(WebSocketParameters parameters);

} // namespace janus::detail
