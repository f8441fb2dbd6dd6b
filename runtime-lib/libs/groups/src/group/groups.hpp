#pragma once
// Groups is the interface of this layer. It starts the node's GroupService when the program first
// uses a group, or when another node does, so that other programs pay nothing for groups. It is
// thread-safe, and outlives the node's actors.

#include <atomic>

#include "group/group_view.hpp"
#include "membership/membership_listener.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

struct GroupOverview;
class GroupService;
class Peers;
class Runtime;

class Groups final : public MembershipListener {
public:
    explicit Groups(Runtime& runtime) : runtime_(runtime) {}

    /// Extends the groups to a cluster. Call it before `peers` listens and before a group is used.
    void connect(Peers& peers);
    /// Call it after the peers have seen the same change, because it may send to new members.
    void on_view_changed(ViewChange const& change) override;

    GroupService& service();
    /// See `GroupService::survey`. It does not start the service.
    GroupOverview survey();

private:
    Runtime& runtime_;
    Peers* peers_ = nullptr;
    Lock lock_;
    GroupView view_ = GroupView::alone();
    std::atomic<GroupService*> service_{nullptr}; // owned by its cell
};

} // namespace janus::detail
