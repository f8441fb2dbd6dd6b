#pragma once
// ClusterModule gives a node its role. A node is alone, a member (--cluster), a
// client (--connect), or alone with clients (--listen).

#include <memory>

#include "node/node.hpp"

namespace janus::detail {

class ClusterMember;
class MemberExtension;
class Node;

/// A node gets this time to deliver its last messages, even when --drain is used up.
inline constexpr Duration last_messages_time = seconds(1);

/// Passes each stage of the node's life on to its role. Only the thread that starts and stops the
/// node uses it.
class ClusterModule final : public NodeModule {
public:
    explicit ClusterModule(Node& node);
    ~ClusterModule() override;

    // A library sets these two in the stage `objects`.

    /// Adds a part to the member, if this node becomes one.
    void add_extension(MemberExtension& extension) { extensions_.push_back(&extension); }
    /// Returns the role for --connect, or for --listen without --cluster.
    std::unique_ptr<NodeModule> (*make_other_role)(Node& node) = nullptr;

    /// Makes a simulated node start to join its cluster, and measures leases on `clock`. Such a
    /// node takes no role by itself, because a simulation starts all its nodes before it waits for
    /// any.
    ClusterMember& join(Clock& clock);
    /// Makes a simulated node a client of the nodes that its options name.
    void connect();

    void start(NodeStage stage) override;
    void stop(NodeStage stage) override { role_->stop(stage); }
    void begin_serving() override { role_->begin_serving(); }
    bool may_end_main() override { return role_->may_end_main(); }
    Duration begin_draining() override { return role_->begin_draining(); }
    bool has_drained() override { return role_->has_drained(); }
    std::vector<std::string> drain_problems() override { return role_->drain_problems(); }

private:
    void take_role();

    Node& node_;
    std::vector<MemberExtension*> extensions_;
    std::unique_ptr<NodeModule> role_; // never null; it does nothing while the node is alone
};

} // namespace janus::detail
