#pragma once
// The frames of WebSocket (RFC 6455), and their compression (RFC 7692). No message refers to an
// earlier one, so a connection keeps no memory for that.

#include "net/framing.hpp"

namespace janus::detail {

struct WebSocketTerms {
    bool is_client = false;
    bool compresses = false;
    std::int64_t max_message = default_max_message;
};

std::unique_ptr<Framing> websocket_framing(WebSocketTerms terms);

} // namespace janus::detail
