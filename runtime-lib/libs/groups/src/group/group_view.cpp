#include "group/group_view.hpp"

#include <algorithm>
#include <utility>

#include "wire/wire_layout.hpp"

namespace janus::detail {

namespace {

// This is the finalizer of SplitMix64 (Steele, Lea and Flood, 2014). FNV-1a alone would give
// similar scores to similar ids.
std::uint64_t rendezvous_score(std::uint64_t group_hash, NodeId node)
{
    std::uint64_t score = group_hash + node * 0x9E37'79B9'7F4A'7C15U;
    score = (score ^ score >> 30) * 0xBF58'476D'1CE4'E5B9U;
    score = (score ^ score >> 27) * 0x94D0'49BB'1331'11EBU;
    return score ^ score >> 31;
}

} // namespace

GroupView GroupView::of(MembershipView const& membership, NodeId self)
{
    GroupView view{.self = self, .version = membership.view};
    bool const is_active = membership.is_active(self);
    List<NodeId> draining;
    for (Member const& member : membership.members) {
        if (member.is_live()) {
            view.live.push_back(member.id);
        }
        if (is_active && member.status == Member::active) {
            view.active.push_back(member.id);
            (member.is_draining ? draining : view.candidates).push(member.id);
        }
    }
    if (view.candidates.is_empty()) {
        view.candidates = std::move(draining);
    }
    return view;
}

GroupView GroupView::alone()
{
    constexpr NodeId only = 1;
    GroupView view{.self = only};
    view.live.push_back(only);
    view.active.push_back(only);
    view.candidates.push(only);
    return view;
}

bool GroupView::is_live(NodeId node) const
{
    return std::ranges::find(live, node) != live.end();
}

NodeId choose_home(List<NodeId> const& candidates, String const& group)
{
    TypeHash hash;
    hash.add(group.view());
    std::pair<std::uint64_t, NodeId> best{0, 0};
    for (NodeId const node : candidates) {
        best = std::max(best, std::pair{rendezvous_score(hash.value(), node), node});
    }
    return best.second;
}

} // namespace janus::detail
