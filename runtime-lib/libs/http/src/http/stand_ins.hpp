#pragma once
// A stand-in for an HTTP service is an ordinary server on a loopback port, to which clients connect
// instead. Streams, WebSockets, timeouts and the simulator's faults therefore work as usual.

#include "http/origin.hpp"

namespace janus::detail {

class Runtime;

/// Returns the port of the stand-in for the URL's origin, or null. A node sees its own stand-ins,
/// and those of the other nodes of its simulation.
Option<std::int64_t> stand_in_port(Runtime& runtime, Url const& url);
/// Returns whether the node has started a stand-in on this port.
bool is_stand_in_port(Runtime const& runtime, std::int64_t port);
/// Removes the stand-ins that a node has started. Call it after the node's actors have ended, so
/// that none of them reaches the real service.
void forget_stand_ins(Runtime const& runtime);

} // namespace janus::detail
