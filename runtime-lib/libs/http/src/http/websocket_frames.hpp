#pragma once
// The frames of WebSocket (RFC 6455).

#include "net/framing.hpp"

namespace janus::detail {

// What the handshake has negotiated, and the size limit of a received message in bytes.
struct WebSocketParameters {
    bool is_client = false;
    bool compresses = false;
    std::int64_t max_message = default_max_message;
};

std::unique_ptr<Framing> websocket_framing(WebSocketParameters parameters);

} // namespace janus::detail
