// Chooses the grace period from the way in which the store is replicated.

#include "membership/lease.hpp"

#include <algorithm>

namespace janus::detail {

namespace {

// A primary that is isolated loses its standbys, so a standby still counts after it has vanished.
constexpr Duration vanished_standby_counts = minutes(5);
// A standby is assumed to lag by at most this time.
constexpr Duration max_standby_lag = minutes(1);

} // namespace

void GracePeriod::update(Replication replication, std::optional<Duration> recorded, BootTime now)
{
    if (replication == Replication::asynchronous) {
        asynchronous_at_ = now;
    } else if (replication == Replication::synchronous) {
        asynchronous_at_ = BootTime::never();
    }
    if (configured_ != Duration()) {
        to_record_ = configured_;
    } else if (now - asynchronous_at_ < vanished_standby_counts) {
        to_record_ = with_asynchronous_standby;
    } else {
        to_record_ = normal;
    }

    // A shorter period applies at once. A longer one applies only when every standby must have the
    // entry, because a failover would otherwise leave the others with the shorter one.
    if (recorded != to_record_) {
        unrecorded_at_ = now;
    }
    if (!recorded || now - unrecorded_at_ > max_standby_lag) {
        for_lease_ = to_record_;
    } else {
        for_lease_ = std::min({for_lease_, to_record_, *recorded});
    }
}

} // namespace janus::detail
