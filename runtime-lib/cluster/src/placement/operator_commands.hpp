#pragma once
// OperatorCommands carries out the requests that `janusc cluster migrate` and `janusc state` write
// into the cluster's settings. It runs on the network thread.

#include "membership/membership_view.hpp"
#include "placement/placement.hpp"

namespace janus::detail {

class OperatorCommands {
public:
    explicit OperatorCommands(Placement& placement) : placement_(placement) {}

    /// Starts the migration and the handovers that are new and are meant for this node.
    void on_settings(ClusterSettings const& settings);

private:
    void hand_over(HandoverRequest const& request, std::uint64_t tool);

    Placement& placement_;
    std::uint64_t last_request_ = 0;
};

} // namespace janus::detail
