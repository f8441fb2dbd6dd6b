#pragma once
// Evacuation frees the rows that this member owns but cannot use. Only the end of its membership
// can do that, which ends all its grains, so it first migrates those whose rows it can still give
// away. It runs on the network thread.

#include <functional>

#include "placement/reach_monitor.hpp"

namespace janus::detail {

class Evacuation {
public:
    /// `end_membership` is called at the end of each evacuation that is still needed by then.
    Evacuation(Placement& placement, ReachMonitor& reach, std::function<void()> end_membership)
        : placement_(placement), reach_(reach), end_membership_(std::move(end_membership))
    {}

    /// Begins an evacuation if this member blocks grains, unless one is running.
    void start_if_needed();
    bool is_running() const { return progress_.has_value(); }

private:
    struct Progress {
        Duration started_at;
        Duration advanced_at; // when `min_hosted` last fell
        std::int64_t min_hosted = INT64_MAX;
        std::uint32_t cursor = 0;
    };

    Duration now() const { return milliseconds(placement_.host.runtime().elapsed_milliseconds()); }
    void advance();
    void request_migrations();

    Placement& placement_;
    ReachMonitor& reach_;
    std::function<void()> const end_membership_;
    std::optional<Progress> progress_;
};

} // namespace janus::detail
