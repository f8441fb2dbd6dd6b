#pragma once
// Groups and presence. docs/internals/groups.md describes the protocol and its frames.

#include <atomic>
#include <vector>

#include "group/group_frames.hpp"
#include "group/group_overview.hpp"
#include "node/node.hpp"
#include "roles/member_extension.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// The part of a membership view on which groups depend.
struct GroupView {
    NodeId self = 0;
    std::uint64_t version = 0;
    std::vector<NodeId> live{};   // the members that are joining or active
    std::vector<NodeId> active{}; // those that have groups; empty unless this node is active
    List<NodeId> candidates{};    // the active nodes that do not drain, or all if all drain

    static GroupView of(MembershipView const& membership, NodeId self);
    bool is_live(NodeId node) const { return std::ranges::count(live, node) != 0; }
};

/// Returns the home of the group, or 0 if there are no candidates. It uses rendezvous hashing
/// (Thaler and Ravishankar, 1998). All versions of the runtime must compute the same result.
NodeId choose_home(List<NodeId> const& candidates, String const& group);

class GroupService;
class Node;

/// The module that gives a node its groups. It starts the GroupService when the program first uses
/// a group, or when another node does. It is thread-safe, and outlives the node's actors.
class Groups final : public NodeModule, MemberExtension, GroupSurvey {
public:
    explicit Groups(Node& node) : node_(node) {}
    void start(NodeStage stage) override;

    /// Returns the node's service, and starts it if necessary.
    GroupService& service();
    /// Sends the frame to the home of its group. If it must be dropped, a marker follows later.
    void publish(GroupPublish frame);
    /// Returns the peer or service in which publications wait for the group's home, if it has one.
    Address queue_for(String const& group);

private:
    void attach(ClusterMember& member) override;
    void add_services(MemberProgram& program) const override;
    void on_view_changed(ViewChange const& change) override;
    GroupOverview survey() override;

    Node& node_;
    Peers* peers_ = nullptr;
    Lock lock_;
    GroupView view_{.self = 1, .live = {1}, .active = {1}, .candidates = {1}}; // without a cluster
    std::atomic<GroupService*> service_{nullptr};                              // owned by its cell
};

} // namespace janus::detail
