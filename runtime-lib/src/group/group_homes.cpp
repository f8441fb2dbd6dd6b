#include "group/group_homes.hpp"

#include <algorithm>

namespace janus::detail {

void GroupHomes::set_view(GroupView view)
{
    GroupView const before = std::exchange(view_, std::move(view));
    if (view_.self != before.self) {
        announced_.clear();
        homes_.clear();
    }
    std::erase_if(announced_, [this](auto const& one) { return !view_.is_live(one.first); });
    for (auto next = homes_.begin(); next != homes_.end();) {
        auto const home = next++;
        if (view_.active.empty()) {
            home->second.pause();
        }
        for (NodeId const node : before.live) {
            if (!view_.is_live(node)) {
                home->second.remove_node(node);
            }
        }
        resume_if_agreed(home);
        after_change(home);
    }
}

// A node registers with its new homes before it announces them, so a home that all nodes have
// announced knows all of its members.
void GroupHomes::on_candidates(NodeId from, List<NodeId> candidates)
{
    List<NodeId> const& announced = announced_[from] = std::move(candidates);
    for (auto next = homes_.begin(); next != homes_.end();) {
        auto const home = next++;
        if (choose_home(announced, home->first) == view_.self) {
            resume_if_agreed(home);
        } else {
            home->second.pause();
            home->second.remove_node(from);
        }
        after_change(home);
    }
}

// A home that already runs need not wait for a node that has just become active. That node's first
// announcement precedes its first publication, and pauses the home if the two disagree.
void GroupHomes::resume_if_agreed(Homes::iterator home)
{
    auto const has_announced = [this](NodeId node) { return announced_.contains(node); };
    auto const agrees = [&](auto const& one) {
        return one.second == view_.candidates || choose_home(one.second, home->first) == view_.self;
    };
    if (home->second.is_paused() && choose_home(view_.candidates, home->first) == view_.self &&
        std::ranges::all_of(view_.active, has_announced) &&
        std::ranges::all_of(announced_, agrees)) {
        home->second.resume();
    }
}

void GroupHomes::after_change(Homes::iterator home)
{
    if (home->second.is_unused()) {
        homes_.erase(home);
    } else if (home->second.has_relay_behind()) {
        with_relay_behind_.insert(home->first);
    }
}

void GroupHomes::resume_relays()
{
    for (String const& group : std::exchange(with_relay_behind_, {})) {
        if (auto const home = homes_.find(group); home != homes_.end()) {
            home->second.resume_relays();
            after_change(home);
        }
    }
}

} // namespace janus::detail
