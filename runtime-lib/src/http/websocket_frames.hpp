#pragma once
// The frames of WebSocket (RFC 6455).

#include "net/framing.hpp"

namespace janus::detail {

struct WebSocketParameters {
    bool is_client = false;
    bool compresses = false;
    std::int64_t max_message = default_max_message;
};

std::unique_ptr<Framing> websocket_framing(WebSocketParameters parameters);

} // namespace janus::detail
