#include "group/group_survey.hpp"

#include <algorithm>

namespace janus::detail {

void GroupSurvey::update(std::map<String, GroupHome> const& homes)
{
    constexpr std::size_t max_visited = 2'000; // delays the groups by less than a millisecond
    constexpr std::size_t max_shown = 20;
    std::map<String, GroupHome const*> candidates;
    for (GroupHome::Summary const& known : overview().largest) {
        if (auto const found = homes.find(known.group); found != homes.end()) {
            candidates.emplace(found->first, &found->second);
        }
    }
    auto home = homes.lower_bound(next_);
    for (std::size_t visited = 0; visited < max_visited && home != homes.end(); ++visited, ++home) {
        candidates.emplace(home->first, &home->second);
    }
    next_ = home != homes.end() ? home->first : String();

    GroupOverview updated{homes.size(), {}};
    for (auto const& [group, candidate] : candidates) {
        updated.largest.push_back(candidate->summary());
    }
    std::ranges::stable_sort(updated.largest, std::greater(), &GroupHome::Summary::members);
    updated.largest.resize(std::min(updated.largest.size(), max_shown));
    LockGuard const guard(lock_);
    overview_ = std::move(updated);
}

GroupOverview GroupSurvey::overview()
{
    LockGuard const guard(lock_);
    return overview_;
}

} // namespace janus::detail
