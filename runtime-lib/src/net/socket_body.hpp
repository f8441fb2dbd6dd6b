#pragma once
// The cell of a socket: it cuts what comes into events for the owner, as fast as that handles them,
// writes the outbox, and ends with the connection or with the owner (decision 82).

#include "net/outbox.hpp"

namespace janus::detail {

// Makes a socket of the connection, and gives it to whom `accept` names. Throws what that fails
// with, and the socket is then closed.
Task<NetSocket> open_socket(std::shared_ptr<Connection> connection,
                            std::unique_ptr<Framing> framing, SocketSettings settings,
                            NetAccept accept);

} // namespace janus::detail
