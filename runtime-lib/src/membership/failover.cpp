// Handles a failover of the store to a standby. Each member writes back what the standby lacks and
// reports that in its heartbeats. Grains may change owners again once all members have done so.

#include <fmt/format.h>

#include "membership/membership.hpp"

namespace janus::detail {

// Called after each heartbeat, before `membership_` is updated from its result.
void Membership::follow_timeline(std::uint64_t timeline)
{
    if (timeline == 0) {
        return;
    }
    if (timeline_ == 0) {
        store_.stay_on(recovered_ = timeline);
    } else if (timeline != timeline_ && stored_.find(self_) != nullptr && !stored_.is_live(self_)) {
        store_.forget(); // the other members have continued without this node
    } else if (timeline != timeline_ && !stored_.follows(membership_)) {
        unlisted_until_ = now() + 5'000;
    }
    timeline_ = timeline;
    if (recovered_ != timeline) {
        if (peers_.runtime().should_inject(PlantedBug::writes_nothing_back)) {
            store_.forget();
        }
        if (!std::exchange(is_recovering_, true)) {
            store_.recover(timeline, [this, timeline](RecoveringStore::Recovery recovery) {
                peers_.net().after(0, [=, this] { recovered(timeline, recovery); });
            });
        }
        return;
    }
    bool const waits = now() < unlisted_until_ ||
                       std::ranges::any_of(
                           stored_.members,
                           [&](Member const& member) {
                               std::uint64_t const its = heartbeats_.timeline_of(member.id);
                               return member.is_live() && its != 0 && its != timeline;
                           });
    store_.allow(waits ? RecoveringStore::Access::own_rows : RecoveringStore::Access::all);
    if (now() - aged_ > 60'000) {
        aged_ = now();
        store_.age();
    }
}

void Membership::recovered(std::uint64_t timeline, RecoveringStore::Recovery const& recovery)
{
    is_recovering_ = false;
    if (recovery.restored != 0) {
        peers_.runtime().metrics.store_rollbacks.increment();
        log_once(LogLevel::warning, fmt::format("the store failed over to a standby that lacked "
                                                "the last writes; states written back: {}",
                                                recovery.restored));
    }
    if (!recovery.is_whole && listed_ != Probes::never) {
        rejoin_after_loss();
    }
    if (!recovery.has_failed) {
        recovered_ = timeline;
        heartbeat_soon();
    }
}

// The former server may have recorded this node's death, and other nodes may have taken its grains.
bool Membership::may_have_died(std::uint64_t timeline) const
{
    return timeline_ != 0 && timeline != timeline_ && membership_.is_active(self_) &&
           (lapsed_ > contact_ || !lease_.is_held());
}

// Rejoins, because the owners and members in the store may now differ from those this node knows.
void Membership::rejoin_after_loss()
{
    peers_.runtime().metrics.store_rollbacks.increment();
    log_once(LogLevel::error,
             "the store has lost its last writes; this node drops its grains and joins again");
    begin_as_new_member();
}

} // namespace janus::detail
