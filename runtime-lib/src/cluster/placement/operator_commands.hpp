#pragma once
// OperatorCommands carries out `janusc cluster migrate`, which writes its request into the
// cluster's settings. It runs on the network thread.

#include "placement/placement.hpp"

namespace janus::detail {

class OperatorCommands {
public:
    explicit OperatorCommands(Placement& placement) : placement_(placement) {}

    /// Starts the requested migration if it is new and this node is its target.
    void on_settings(ClusterSettings const& settings);

private:
    Placement& placement_;
    std::uint64_t last_request_ = 0;
};

} // namespace janus::detail
