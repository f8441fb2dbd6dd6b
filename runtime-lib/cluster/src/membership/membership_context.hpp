#pragma once
// MembershipContext holds what the parts of the membership protocol share. They all run on the
// network thread, so that busy workers do not make the node look dead.

#include <string>

#include "membership/boot_time.hpp"
#include "peer/cluster_metrics.hpp"
#include "peer/peers.hpp"
#include "store/fenced_store.hpp"

namespace janus::detail {

class MembershipContext {
public:
    MembershipContext(FencedStore& its_store, Peers& its_peers, Clock& clock)
        : store(its_store), peers(its_peers), clock_(clock)
    {}

    Clock& clock() const noexcept { return clock_; }
    BootTime now() const noexcept { return BootTime::now(clock_); }
    // Returns the milliseconds since 1970. They are only displayed, and decide nothing.
    std::int64_t wall_time() const noexcept { return clock_.wall_nanoseconds() / 1'000'000; }
    ClusterMetrics& metrics() const noexcept { return peers.runtime().get<ClusterMetrics>(); }
    bool should_inject(PlantedBug bug) const noexcept { return peers.runtime().should_inject(bug); }

    // Logs the line, unless it repeats the previous one.
    void log_once(LogLevel level, std::string line)
    {
        if (line != last_line_) {
            peers.runtime().log().write(level, "cluster: " + line);
            last_line_ = std::move(line);
        }
    }

    FencedStore& store;
    Peers& peers;

private:
    Clock& clock_;
    std::string last_line_;
};

} // namespace janus::detail
