#pragma once
// Gateways holds a client's links to the nodes, and opens the routes that send through them. The
// Connector adds and removes the links. It is thread-safe.

#include <atomic>
#include <map>
#include <memory>
#include <vector>

#include "activation/grain_presence.hpp"
#include "activation/grain_route.hpp"
#include "client/client_frames.hpp"
#include "peer/peers.hpp"
#include "placement/work_counter.hpp"

namespace janus::detail {

class NodeConnection;

/// A client's link to one node. Once it is lost, a new link to that node takes its place.
struct GatewayLink {
    GatewayLink(NodeId its_node, PeerHandle its_peer) : node(its_node), peer(its_peer) {}

    bool is_lost() const noexcept { return is_node_lost({peer.cell}); }
    bool is_connected() const noexcept;
    /// Returns whether messages for grains should be sent through this link.
    bool is_usable() const noexcept { return is_serving && !is_draining && is_connected(); }

    NodeId const node;
    PeerHandle const peer;
    // These three are from the node's last StatusFrame.
    std::atomic<bool> is_serving{false};
    std::atomic<bool> is_draining{false};
    std::atomic<bool> accepts_find{false};
    WorkCounter routes;       ///< The routes that send through this link.
    WorkCounter locates;      ///< The LocateFrames without a reply.
    bool is_released = false; ///< A ReleaseFrame has been sent. Only the Connector uses it.
};

class Gateways final : public GrainRoutes {
public:
    using LinkPointer = std::shared_ptr<GatewayLink>;

    explicit Gateways(Peers& its_peers) : peers(its_peers) {}

    std::unique_ptr<GrainRoute> open(GrainActivation& grain) override;
    std::uint64_t membership_version() override { return 0; }
    ScanShare share_of_scan(GrainType const&) override { return {}; }
    bool holds_lease() const override { return false; }
    OwnerKind kind_of_owner(std::uint64_t) override { return OwnerKind::live_member; }

    /// Returns the link to the node, or null.
    LinkPointer find(NodeId node) const;
    bool has_usable_link_to(NodeId node) const;
    bool has_usable_link() const;
    /// Returns the link to `preferred` if it is usable, else the next usable link, else null.
    LinkPointer choose(NodeId preferred);
    std::vector<LinkPointer> all() const;

    /// Starts a link to the node, or changes the address that its link dials. If `connection` is
    /// not null, it leads to that node, and the link takes over its stream.
    void dial(NodeId node, std::string const& address, NodeConnection* connection = nullptr);
    void remove(NodeId node);

    /// Returns the last status that a serving node has sent.
    StatusFrame status() const;
    void on_status(NodeId sender, StatusFrame status);

    Peers& peers;

private:
    mutable Lock lock_;
    std::map<NodeId, LinkPointer> links_;
    NodeId last_chosen_ = 0;
    StatusFrame status_;
};

/// Lets the code of a client ask its nodes whether a grain exists.
class GatewayPresence final : public RemotePresence {
public:
    /// Registers its frame, so it must be constructed before the client connects.
    explicit GatewayPresence(Gateways& gateways);

    void find_presence(GrainType const& type, std::string key, PresenceFound done) override;

private:
    Gateways& gateways_;
};

} // namespace janus::detail
