#pragma once
// GracePeriod decides how long this node serves after its last heartbeat. The member records the
// period in the membership view, and the others wait that long before they remove it for silence.
// The period that the lease uses must therefore never exceed the recorded one.

#include <optional>

#include "membership/boot_time.hpp"
#include "store/member_table.hpp"

namespace janus::detail {

class GracePeriod {
public:
    // This covers a heartbeat that times out, a reconnection and a typical switchover.
    static constexpr Duration normal = seconds(10);
    // An isolated primary without a synchronous standby accepts writes that will be lost. A node
    // next to it must not take over before the primary is demoted, which takes Patroni 30 s.
    static constexpr Duration with_asynchronous_standby = seconds(60);

    // `configured` is the value of --store-grace-period, or zero to follow the replication.
    explicit GracePeriod(Duration configured) : configured_(configured) {}

    // Call it after each heartbeat. `recorded` is the period in this node's entry, if it has one.
    void update(Replication replication, std::optional<Duration> recorded, BootTime now);

    // Returns the period that this node's entry should have.
    Duration to_record() const noexcept { return to_record_; }
    // Returns how long the lease may last after a heartbeat.
    Duration for_lease() const noexcept { return for_lease_; }
    // Returns the longest period that a node with this node's options may have recorded.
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
