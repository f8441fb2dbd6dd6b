#pragma once
// PurgePeriod says how long the remains of a grain stay in the store, and so what a row that has
// been deleted can have held. Each node has one in a slot. Any thread may use it.

#include <algorithm>
#include <atomic>

#include <janus/values/time_values.hpp>

#include "seams/node_clock.hpp"
#include "store/purging.hpp"

namespace janus::detail {

/// No row is deleted sooner after its last write, so a writer that reads its row within this time
/// can tell whether its write was stored.
inline constexpr Duration min_row_lifetime = milliseconds(500);

class PurgePeriod {
public:
    /// The shortest period that can be configured.
    static constexpr Duration minimum = seconds(1);

    PurgePeriod(NodeClock& clock, Duration configured)
        : clock_(clock), configured_(std::clamp(configured, minimum, max_timer_delay))
    {}

    Timestamp now() const { return clock_.confirmed_time(); }
    /// Returns the period that applies to this node's store.
    Duration length() const { return has_standby_ ? length_with_standby() : configured_; }
    Duration length_with_standby() const { return std::max(configured_, min_with_standby); }
    /// Returns a time that no logical clock in a deleted row had passed.
    Timestamp horizon() const
    {
        return std::max(clock_.wall_time() - milliseconds(configured_.millis() / 2),
                        deleted_logical_time());
    }
    /// See `StorePurging::deleted_logical_time`. It is ahead of the clock only after a jump back.
    Timestamp deleted_logical_time() const
    {
        StorePurging const* const purging = purging_;
        return purging != nullptr ? purging->deleted_logical_time() : Timestamp();
    }
    /// Names the node's store, which may be null, and must outlive the node's grains.
    void use_store(StorePurging const* purging) { purging_ = purging; }
    /// Returns how long a row keeps obsolete data before the purge examines it. The rest of the
    /// period allows for the pauses of the scan, and for a second attempt at an active grain.
    Duration cleanup_interval() const { return milliseconds(configured_.millis() / 4); }
    /// Reports that the store of this node's cluster can fail over.
    void note_standby() { has_standby_ = true; }
    bool has_standby() const { return has_standby_; }

private:
    // Nodes write their commits of up to two minutes back after a failover, and must not bring back
    // a deleted row. Half of the period is reserved for the differences between clocks.
    static constexpr Duration min_with_standby = minutes(10);

    NodeClock& clock_;
    Duration const configured_;
    std::atomic<StorePurging const*> purging_{nullptr};
    std::atomic<bool> has_standby_{false};
};

} // namespace janus::detail
