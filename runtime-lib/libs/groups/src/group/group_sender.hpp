#pragma once
// GroupSender sends the frames of groups, to other nodes and to this one. The frames for one node
// arrive in order. It is thread-safe, so that a publisher can send straight to the group's home.

#include <functional>
#include <set>

#include "group/group_frames.hpp"
#include "group/group_view.hpp"
#include "message/runtime.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Peers;

class GroupSender {
public:
    /// Messages are dropped instead of queued once this much waits for one node or one home. It is
    /// four times the amount at which `send` pauses, so that other traffic alone causes no `Gap`.
    static constexpr std::size_t max_queued_bytes = std::size_t{16} << 20;

    /// The service of this node.
    struct Local {
        Address address;
        /// Queues a frame that this node has sent to itself under the given member id.
        std::function<void(NodeId self, GroupFrame frame)> receive;
    };

    /// `peers` is null outside of a cluster.
    GroupSender(Runtime& runtime, Peers* peers, Local local)
        : runtime_(runtime), peers_(peers), local_(std::move(local))
    {}

    Runtime& runtime() const noexcept { return runtime_; }
    Peers* peers() const noexcept { return peers_; }

    /// Changes the homes. Every publication for a former home has been queued when it returns.
    void set_view(GroupView const& view);
    /// Returns the group's home, or 0 while this node is not an active member.
    NodeId home_of(String const& group) const;
    /// Returns the address of the peer or service in which publications wait for the group's home.
    /// The address is empty if the group has no home.
    Address queue_for(String const& group) const;

    /// Sends a frame. It is dropped if `node` is 0 or is lost.
    void send(NodeId node, GroupFrame frame);
    /// Returns whether `max_queued_bytes` wait to be sent to the node or acknowledged by it.
    bool is_behind(NodeId node) const;

    /// Sends a publication to the group's home. If there is no home, or it is behind, drops the
    /// publication and owes the home a marker.
    void publish(GroupPublish frame);
    bool has_published_as_former_member() const;
    bool owes_markers() const;
    /// Sends the markers that are owed to homes which have caught up.
    void send_markers();

private:
    void send_locked(NodeId node, GroupFrame frame);
    bool is_behind_locked(NodeId node) const;

    Runtime& runtime_;
    Peers* const peers_;
    Local const local_;
    mutable Lock lock_;
    NodeId self_ = 0;
    NodeId first_publisher_ = 0; // this node's id when it first sent a publication
    List<NodeId> candidates_;
    std::set<String> owed_markers_; // the groups for which a publication has been dropped
};

} // namespace janus::detail
