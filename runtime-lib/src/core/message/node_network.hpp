#pragma once
// NodeNetwork is the interface through which a node shuts down its sockets. Only programs that use
// sockets link the implementation. Call it from a thread that does not belong to the node.

namespace janus::detail {

class NodeNetwork {
public:
    virtual ~NodeNetwork() = default;
    // Notifies the sockets' owners and clients, and waits for them for at most half of --shutdown.
    virtual void close_sockets() = 0;
    // Stops the network, which wakes no actor afterwards.
    virtual void stop() = 0;
};

} // namespace janus::detail
