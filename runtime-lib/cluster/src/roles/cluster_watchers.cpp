#include "roles/cluster_watchers.hpp"

namespace janus::detail {

namespace {

// With `send`, a watcher whose mailbox is full would pause the membership protocol. The dead letter
// is logged.
void notify_watcher(ActorRef<ClusterEvent> const& watcher, auto event)
{
    static_cast<void>(watcher.try_send(std::move(event)));
}

} // namespace

template <class Event> void ClusterWatchers::tell_all(Event const& event) const
{
    for (ActorRef<ClusterEvent> const& watcher : watchers_) {
        notify_watcher(watcher, event);
    }
}

void ClusterWatchers::add(ActorRef<ClusterEvent> const& actor, MembershipView const& view)
{
    std::erase_if(watchers_,
                  [&](auto const& known) { return known == actor || !known.is_alive(); });
    watchers_.push_back(actor);
    for (Member const& member : view.members) {
        if (member.status == Member::active) {
            notify_watcher(actor, ClusterEvent::Up{member.name});
        }
        if (member.status == Member::active && member.is_draining) {
            notify_watcher(actor, ClusterEvent::Draining{member.name});
        }
    }
}

void ClusterWatchers::on_view_changed(ViewChange const& change)
{
    std::erase_if(watchers_, [](auto const& watcher) { return !watcher.is_alive(); });
    NodeId const active_self = change.after.is_active(change.self) ? change.self : 0;
    if (active_self_ != 0 && active_self_ != active_self) {
        cut_self_ = active_self_;
        tell_all(ClusterEvent::Cut{});
    }
    active_self_ = active_self;
    for (Member const& member : change.changed_members()) {
        bool const was_active = change.before.is_active(member.id);
        if (member.id == cut_self_) {
            continue;
        }
        if (member.status == Member::active && !was_active) {
            tell_all(ClusterEvent::Up{member.name});
        }
        if (member.status == Member::active && member.is_draining) {
            tell_all(ClusterEvent::Draining{member.name});
        } else if (was_active && !member.is_live()) {
            tell_all(ClusterEvent::Down{member.name, String(member.reason_text())});
        }
    }
}

} // namespace janus::detail
