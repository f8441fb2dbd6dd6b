#pragma once
// Gateway is the part of a node that serves clients. Their messages need no help from it, because
// the node's routes forward them like local ones. It tells the clients about the cluster, locates
// grains for them, and makes a drain wait until they have moved on. It is thread-safe.

#include <cstddef>
#include <functional>
#include <map>
#include <optional>

#include "activation/grain_host.hpp"
#include "client/client_frames.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

class ClusterMember;

class Gateway {
public:
    /// Returns what clients need to know now. Gateway sets `is_draining`. Any thread may call it.
    using StatusSource = std::function<StatusFrame()>;

    /// Registers the frames of clients, so it must be constructed before `peers` listens.
    Gateway(Peers& peers, GrainHost& host, StatusSource status);
    Gateway(Gateway const&) = delete;
    Gateway& operator=(Gateway const&) = delete;

    /// Sends the status to the clients if it has changed. They also get it within a second anyway.
    void publish_status();
    /// Asks the clients to use other nodes.
    void begin_draining();
    /// Returns whether the clients have stopped sending, and have received their replies.
    bool has_drained() const;

private:
    struct Client {
        PeerHandle peer;
        std::size_t status_hash = 0; // of the last status that it was sent
        bool is_connected = false;
        bool may_send = false; // it has not yet responded to a drain
    };

    void on_link_event(Peer& peer);
    void on_locate(Peer& peer, LocateFrame const& frame);
    void on_find(Peer& peer, FindFrame const& frame);
    void on_release(Peer& peer, ReleaseFrame const& frame);
    void on_describe(Peer& peer, DescribeFrame const& frame);
    Duration now() const { return milliseconds(peers_.runtime().elapsed_milliseconds()); }

    Peers& peers_;
    GrainHost& host_;
    StatusSource const status_;
    mutable Lock lock_;
    std::map<NodeId, Client> clients_; // by the id of the peer
    std::size_t connected_count_ = 0;
    std::optional<Duration> draining_since_;
};

/// Returns what a member tells its clients about the cluster.
StatusFrame status_for_clients(ClusterMember& member);

} // namespace janus::detail
