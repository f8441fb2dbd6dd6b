#pragma once
// What a node accepts from a client, and how much it keeps for one. Everything that these rules do
// not list is refused, so a new frame or runtime message is closed to clients until it is added
// here. Call these functions in the turn of the peer.

#include <cstddef>
#include <string_view>

#include <janus/detail/wire/wire_message.hpp>

#include "message/signal.hpp"
#include "peer/frames.hpp"
#include "peer/peer_context.hpp"

namespace janus::detail {

/// Further asks of a client fail with `Overloaded`. It is the number of calls in one message.
inline constexpr std::size_t max_client_requests = 65'536;

/// A client is dropped if it makes the node keep more than this in one queue. The limit has space
/// for the largest message and for the send window, so a client that obeys backpressure is safe.
inline constexpr std::size_t max_client_bytes = std::size_t{128} << 20;

/// Returns as how many open requests a frame counts, if the node keeps this name until it replies.
/// The limit on open requests thus also keeps these names below `max_client_bytes`.
std::size_t weight_of_request(String const& type, Bytes const& key);

/// Returns whether the client of this peer may send the frame. What the node keeps for an allowed
/// frame must count in `enforce_client_limits`.
bool may_client_send(PeerContext const& context, Frame const& frame);

/// Returns whether a client may send a message with this head. `type` is null if it is unknown.
bool may_client_send(MessageHead const& head, WireMessage const* type);

/// Logs that the client sends `what`, and ends its link.
void drop_client(PeerContext const& context, std::string_view what);

/// Drops the client if the node keeps too much for it.
void enforce_client_limits(Peer& peer);

/// On a client, fails a signal that the node would refuse. Returns false for any other signal.
bool try_refuse_on_client(PeerContext const& context, Signal const& signal);

} // namespace janus::detail
