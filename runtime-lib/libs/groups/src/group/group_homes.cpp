#include "group/group_homes.hpp"

#include <algorithm>

namespace janus::detail {

void GroupHomes::set_view(GroupView view)
{
    GroupView const before = std::exchange(view_, std::move(view));
    if (view_.self != before.self) {
        announced_.clear();
        former_.clear();
        homes_.clear();
    } else if (view_.candidates != before.candidates) {
        former_.push_back({before.candidates, before.version});
    }
    std::erase_if(former_, [this](GroupCandidates const& former) {
        auto const has_passed = [&](NodeId node) {
            return announced_.contains(node) && announced_[node].version >= former.version;
        };
        // A failover of the store can make the versions start again from a lower one.
        return former.version > view_.version ||
               (!view_.active.empty() && std::ranges::all_of(view_.active, has_passed));
    });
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
void GroupHomes::on_candidates(NodeId from, GroupCandidates candidates)
{
    bool const needs_marker = candidates.may_have_lost_publications && !announced_.contains(from);
    List<NodeId> const& announced = (announced_[from] = std::move(candidates)).nodes;
    for (auto next = homes_.begin(); next != homes_.end();) {
        auto const home = next++;
        if (choose_home(announced, home->first) == view_.self) {
            if (needs_marker && !home->second.is_paused()) { // resuming causes a gap anyway
                home->second.on_frame(from, GroupPublish{home->first, Publication::dropped()});
            }
            resume_if_agreed(home);
        } else {
            home->second.pause();
            home->second.remove_node(from);
        }
        after_change(home);
    }
}

// A delayed announcement does not count if the group has had another home since then, because the
// publications that follow it may be older than some that the other home has forwarded.
bool GroupHomes::agrees(GroupCandidates const& announced, String const& group) const
{
    auto const chooses_this_node = [&](GroupCandidates const& one) {
        return one.nodes == view_.candidates || choose_home(one.nodes, group) == view_.self;
    };
    return chooses_this_node(announced) &&
           std::ranges::all_of(former_, [&](GroupCandidates const& former) {
               return former.version <= announced.version || chooses_this_node(former);
           });
}

// A home that already runs need not wait for a node that has just become active. That node's first
// announcement precedes its first publication, and pauses the home if the two disagree.
void GroupHomes::resume_if_agreed(Homes::iterator home)
{
    auto const has_announced = [this](NodeId node) { return announced_.contains(node); };
    auto const is_agreed = [&](auto const& one) { return agrees(one.second, home->first); };
    if (home->second.is_paused() && choose_home(view_.candidates, home->first) == view_.self &&
        std::ranges::all_of(view_.active, has_announced) &&
        std::ranges::all_of(announced_, is_agreed)) {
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
