#pragma once
// The WebSocket of `http_api`, which carries a client's subscriptions and its calls without keys.

#include "api/front_end.hpp"

namespace janus::detail {

/// Responds to a handshake whose origin has been checked.
HttpResponse open_api_socket(HttpRequest const& request, ApiSettings const& settings);

} // namespace janus::detail
