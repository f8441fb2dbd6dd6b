#pragma once
// NodeNetwork: the sockets of a node, as far as its end must know them. Only programs that have any
// link the rest. On a thread that is none of the node's own.

namespace janus::detail {

class NodeNetwork {
public:
    virtual ~NodeNetwork() = default;
    // Tells owners and clients, and waits for them for half of --shutdown at most.
    virtual void close_sockets() = 0;
    // No actor is woken afterwards.
    virtual void stop() = 0;
};

} // namespace janus::detail
