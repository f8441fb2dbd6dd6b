#pragma once
// GroupSurvey finds the largest groups whose home is on this node, for the dashboard. Each update
// looks at a bounded part of the homes, so with very many groups it takes several to find all.

#include <cstdint>
#include <map>
#include <vector>

#include "group/group_home.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

struct GroupOverview {
    std::size_t count = 0;
    std::vector<GroupHome::Summary> largest;
};

class GroupSurvey {
public:
    /// Call it only in the turn of the GroupService.
    void update(std::map<String, GroupHome> const& homes);
    /// Returns the result of the last update. Any thread may call it.
    GroupOverview overview();

private:
    String next_; // the group at which the next update continues
    Lock lock_;
    GroupOverview overview_;
};

} // namespace janus::detail
