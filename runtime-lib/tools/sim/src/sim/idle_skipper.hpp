#pragma once
// IdleSkipper makes long waits cheap in a world with several nodes. Such nodes exchange heartbeats
// and probes forever, so that simulating every second of an idle day would take minutes. When the
// program has been idle for a while and the cluster is healthy, the program's clock jumps to just
// before its next timer or reminder, whereas no time passes for the network, the store, membership
// and leases.

#include <janus/values/time_values.hpp>

#include "sim/manual_clock.hpp"

namespace janus::detail {

class World;

class IdleSkipper {
public:
    /// Skips idle time until the world stops. This object must live as long as the world runs.
    IdleSkipper(World& world, ManualClock& clock) : world_(world), clock_(clock) { check(); }
    IdleSkipper(IdleSkipper const&) = delete;
    IdleSkipper& operator=(IdleSkipper const&) = delete;

private:
    void check();
    bool is_idle() const;
    Duration next_work() const;
    Duration now() const { return nanoseconds(clock_.boot_nanoseconds()); }

    World& world_;
    ManualClock& clock_;
};

} // namespace janus::detail
