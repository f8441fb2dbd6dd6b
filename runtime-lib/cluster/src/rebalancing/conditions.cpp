#include "rebalancing/conditions.hpp"

#include <map>

namespace janus::detail {

bool may_rebalance(Placement& placement)
{
    return placement.lease.is_held() && !placement.is_draining && !placement.host.is_stopping() &&
           !placement.host.outage().is_any_shard_away(StoreAccess::read) &&
           !placement.membership()->settings.is_rebalancing_paused;
}

bool is_being_upgraded(MembershipView const& membership)
{
    std::map<std::string_view, std::uint32_t> revisions;
    for (Member const& member : membership.members) {
        if (member.status != Member::active) {
            continue;
        }
        if (member.is_draining) {
            return true;
        }
        for (auto const& [type, revision] : member.program.types) {
            if (revisions.try_emplace(type.view(), revision).first->second != revision) {
                return true;
            }
        }
    }
    return false;
}

} // namespace janus::detail
