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
        : clock_(clock), length_(std::clamp(configured, minimum, max_timer_delay))
    {}

    Timestamp now() const { return clock_.confirmed_time(); }
    Duration length() const { return length_; }
    /// Returns a time that no logical clock in a deleted row had passed.
    Timestamp horizon() const
    {
        return std::max(clock_.wall_time() - milliseconds(length_.millis() / 2),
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
    Duration cleanup_interval() const { return milliseconds(length_.millis() / 4); }

private:
    NodeClock& clock_;
    Duration const length_;
    std::atomic<StorePurging const*> purging_{nullptr};
};

} // namespace janus::detail
