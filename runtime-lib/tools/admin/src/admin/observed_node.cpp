#include "admin/observed_node.hpp"

#include "roles/cluster_member.hpp"

namespace janus::detail {

NodeId ObservedNode::self() const
{
    return member != nullptr ? member->member_id() : 0;
}

std::shared_ptr<MembershipView const> ObservedNode::membership() const
{
    if (member != nullptr) {
        return member->placement().membership();
    }
    auto const alone = std::make_shared<MembershipView>();
    Member& only = alone->members.emplace_back();
    only.name = client != nullptr ? "client" : "local";
    only.status = Member::active;
    return alone;
}

std::vector<NodeId> ObservedNode::live_members() const
{
    std::vector<NodeId> live{self()};
    auto const view = membership();
    for (Member const& other : view->members) {
        if (other.is_live() && other.id != live.front()) {
            live.push_back(other.id);
        }
    }
    return live;
}

std::string ObservedNode::name_of(NodeId node) const
{
    auto const view = membership();
    Member const* const found = view->find(node);
    return found != nullptr ? found->name.to_std() : "";
}

} // namespace janus::detail
