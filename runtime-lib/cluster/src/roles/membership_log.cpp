#include "roles/membership_log.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "peer/cluster_metrics.hpp"

namespace janus::detail {

String MembershipLog::own_name()
{
    LockGuard const guard(lock_);
    return own_name_;
}

std::string MembershipLog::refusal()
{
    LockGuard const guard(lock_);
    return refusal_;
}

// The first refusal is not logged, because it ends the program with the same text.
void MembershipLog::on_join_refused(std::string const& why)
{
    LockGuard const guard(lock_);
    if (std::exchange(refusal_, why) != why && !own_name_.is_empty()) {
        runtime_.log().write(LogLevel::error, fmt::format("cluster: cannot rejoin: {}", why));
    }
}

void MembershipLog::on_view_changed(ViewChange const& change)
{
    if (Member const* const self = change.after.find(change.self)) {
        LockGuard const guard(lock_);
        own_name_ = self->name;
    }
    for (Member const& member : change.changed_members()) {
        announce(member, change);
    }
    runtime_.get<ClusterMetrics>().view_version.set(static_cast<double>(change.after.view));
    for (std::string_view const status : {"joining", "starting", "active", "draining"}) {
        auto const count = std::ranges::count(change.after.members, status, &Member::status_text);
        runtime_.get<ClusterMetrics>().members.set(static_cast<double>(count), status);
    }
}

// A member that is seen for the first time is reported as "listed" and not as "up", because it may
// have died long ago.
void MembershipLog::announce(Member const& member, ViewChange const& change)
{
    auto const log = [&](LogLevel level, std::string_view what) {
        runtime_.log().write(level, fmt::format("cluster: {} '{}' {}",
                                                member.id == change.self ? "this node" : "node",
                                                member.name.view(), what));
    };
    if (member.status == Member::dead) {
        runtime_.get<ClusterMetrics>().evictions.increment(member.reason_text());
        log(LogLevel::warning, fmt::format("is declared dead by {}", member.reason_text()));
    } else if (member.status == Member::left) {
        log(routine_level_, member.has_failed_to_join() ? "could not join" : "has left");
    } else if (member.status == Member::active && member.is_draining) {
        log(routine_level_, "is draining");
    } else if (member.status == Member::active) {
        bool const is_first_sight = change.before.find(member.id) == nullptr;
        log(routine_level_,
            fmt::format("is {} at {}", is_first_sight ? "listed" : "up", member.address.view()));
    }
}

} // namespace janus::detail
