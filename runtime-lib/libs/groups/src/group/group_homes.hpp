#pragma once
// GroupHomes holds the homes on this node, and lets each run only while all nodes agree on it. Use
// it only in the turn of the GroupService.

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "group/group_home.hpp"

namespace janus::detail {

class GroupHomes {
public:
    explicit GroupHomes(GroupSender& sender) : sender_(sender) {}

    void set_view(GroupView view);
    void on_candidates(NodeId from, GroupCandidates candidates);
    /// Passes a frame to the home of its group, and creates that home if necessary.
    template <class F> void on_frame(NodeId from, F frame)
    {
        auto const [home, is_new] = homes_.try_emplace(frame.group, sender_, frame.group);
        home->second.on_frame(from, std::move(frame));
        if (is_new) {
            resume_if_agreed(home);
        }
        after_change(home);
    }

    std::map<String, GroupHome> const& all() const noexcept { return homes_; }
    bool has_relay_behind() const noexcept { return !with_relay_behind_.empty(); }
    /// See `GroupHome::resume_relays`.
    void resume_relays();

private:
    using Homes = std::map<String, GroupHome>;

    bool agrees(GroupCandidates const& announced, String const& group) const;
    void resume_if_agreed(Homes::iterator home);
    void after_change(Homes::iterator home);

    GroupSender& sender_;
    GroupView view_;
    std::map<NodeId, GroupCandidates> announced_; // the last announcement of each node
    std::vector<GroupCandidates> former_; // this node's own, until all nodes have passed them
    Homes homes_;
    std::set<String> with_relay_behind_;
};

} // namespace janus::detail
