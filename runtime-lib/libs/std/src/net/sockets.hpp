#pragma once
// The sockets that belong to actors. Each has a cell, which turns incoming bytes into events.

#include "net/outbox.hpp"

namespace janus::detail {

/// Turns the connection into a socket whose owner is the actor that `accept` returns. If `accept`
/// fails, closes the socket and throws the error. Await it in an actor, a task or `main`.
Task<NetSocket> open_socket(std::shared_ptr<Connection> connection,
                            std::unique_ptr<Framing> framing, SocketSettings settings,
                            NetAccept accept);

} // namespace janus::detail
