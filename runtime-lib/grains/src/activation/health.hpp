#pragma once
// The one definition of a node's health, for `/readyz`, the metrics, the dashboard and `doctor`.

#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

class GrainHost;

struct HealthProblem {
    /// `store`, `memory` or `index`. It is empty for a moment of the start, which is no problem.
    std::string_view reason;
    std::string text; ///< A sentence without a subject and without a full stop.
    bool blocks_readiness = false;
};

/// Returns what keeps the node from doing all of its work now. Any thread may call it.
std::vector<HealthProblem> health_problems(GrainHost& host);

} // namespace janus::detail
