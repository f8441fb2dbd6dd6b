#pragma once
// For how long this node may serve, and the clock on which that is measured.

#include <atomic>
#include <cstdint>
#include <optional>

#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

#include "message/node_directory.hpp"
#include "store/member_table.hpp"

namespace janus::detail {

/// BootTime is an instant on a node's own monotonic clock, which keeps running while the machine is
/// suspended. Membership measures everything on this clock, and never compares the instants of two
/// nodes.
struct BootTime {
    std::int64_t nanoseconds = INT64_MIN / 4; // far enough from the limit to calculate with

    static BootTime now(Clock& clock) noexcept { return {clock.boot_nanoseconds()}; }
    /// These two return instants that are earlier and later than every real one.
    static constexpr BootTime never() noexcept { return {}; }
    static constexpr BootTime forever() noexcept { return {INT64_MAX / 4}; }

    friend constexpr auto operator<=>(BootTime, BootTime) = default;
    friend constexpr BootTime operator+(BootTime instant, Duration time) noexcept
    {
        return {instant.nanoseconds + time.nanoseconds()};
    }
    friend constexpr Duration operator-(BootTime later, BootTime earlier) noexcept
    {
        return Duration::from_nanoseconds(later.nanoseconds - earlier.nanoseconds);
    }
};

/// Lease records as which member, and until when, the grains of this node may reply. While it has
/// lapsed, the grains hold their replies and keep everything. They are dropped only when the lease
/// passes to another holder. The network thread writes it, and any thread may read it.
class Lease {
public:
    explicit Lease(Clock& clock) : clock_(clock) {}

    /// Returns the member to which this node's grains belong, or 0 if it may have no grains.
    NodeId holder() const noexcept { return holder_.load(); }
    /// Returns whether that member holds the lease now. It reads the expiry before the holder. In
    /// the other order, `pass_to` could run in between, and the old holder would be paired with the
    /// new holder's expiry.
    bool is_held_by(NodeId member) const noexcept
    {
        return clock_.boot_nanoseconds() < until_nanoseconds_.load() && holder() == member;
    }
    bool is_held() const noexcept { return is_held_by(holder()); }
    /// Returns whether the lease was held without interruption. Call it on the network thread.
    bool was_held_since(BootTime start) const noexcept { return is_held() && held_since_ <= start; }

    /// Sets the time at which the lease lapses.
    void last_until(BootTime expiry) noexcept
    {
        if (!is_held()) {
            held_since_ = BootTime::now(clock_);
        }
        until_nanoseconds_.store(expiry.nanoseconds);
    }
    /// Makes the lease lapse at once, but keeps its holder.
    void revoke() noexcept { until_nanoseconds_.store(BootTime::never().nanoseconds); }
    /// Revokes the lease, and gives it to another member id, or to none if that is 0.
    void pass_to(NodeId member) noexcept
    {
        revoke();
        holder_.store(member);
    }

private:
    Clock& clock_;
    std::atomic<NodeId> holder_{0};
    std::atomic<std::int64_t> until_nanoseconds_{BootTime::never().nanoseconds};
    BootTime held_since_;
};

/// GracePeriod decides how long this node serves after its last heartbeat. The member records the
/// period in the membership view, and the others wait that long before they remove it for silence.
/// The period that the lease uses must therefore never exceed the recorded one.
class GracePeriod {
public:
    /// This covers a heartbeat that times out, a reconnection and a typical switchover.
    static constexpr Duration normal = seconds(10);
    /// An isolated primary without a synchronous standby accepts writes that will be lost. A node
    /// next to it must not take over before the primary is demoted, which takes Patroni 30 s.
    static constexpr Duration with_asynchronous_standby = seconds(60);

    /// `configured` is the value of --store-grace-period, or zero to follow the replication.
    explicit GracePeriod(Duration configured) : configured_(configured) {}

    /// Computes both periods again. Call it after each heartbeat. `recorded` is the period in this
    /// node's entry, if it has one.
    void update(Replication replication, std::optional<Duration> recorded, BootTime now);

    /// Returns the period that this node's entry should have.
    Duration to_record() const noexcept { return to_record_; }
    /// Returns how long the lease may last after a heartbeat.
    Duration for_lease() const noexcept { return for_lease_; }
    /// Returns the longest period that a node with this node's options may have recorded.
    Duration max_possible() const noexcept
    {
        return configured_ != Duration() ? configured_ : with_asynchronous_standby;
    }

private:
    Duration const configured_;
    Duration to_record_;
    Duration for_lease_;
    BootTime asynchronous_at_; // when a heartbeat last saw only asynchronous standbys
    BootTime unrecorded_at_;   // when the entry last differed from `to_record_`
};

} // namespace janus::detail
