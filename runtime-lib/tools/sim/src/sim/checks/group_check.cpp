#include "sim/checks/group_check.hpp"

namespace janus::detail {

std::uint64_t GroupCheck::home_forwards(Runtime const& node, std::string_view group)
{
    std::uint64_t const stamp = previous_.size();
    previous_.push_back(std::exchange(last_stamps_[{&node, std::string(group)}], stamp));
    return stamp;
}

void GroupCheck::member_starts(Runtime const& node, std::uint64_t member)
{
    members_[{&node, member}].may_skip = true;
}

void GroupCheck::member_receives(Runtime const& node, std::uint64_t member, std::uint64_t stamp)
{
    Position const before = std::exchange(members_[{&node, member}], {stamp, false});
    if (stamp <= before.stamp) {
        verdict_.record_violation("a member of a group has received a message out of order");
    } else if (!before.may_skip && previous_.at(stamp) != before.stamp) {
        verdict_.record_violation("a member of a group has left its home's sequence without a gap");
    }
}

void GroupCheck::forget(Runtime const& node)
{
    auto const is_on_node = [&node](auto const& one) { return one.first.first == &node; };
    std::erase_if(last_stamps_, is_on_node);
    std::erase_if(members_, is_on_node);
}

} // namespace janus::detail
