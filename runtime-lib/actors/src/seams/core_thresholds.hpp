#pragma once
// The thresholds of the component `core`, each with its real and its lowest value.

#include "seams/threshold.hpp"

namespace janus::detail {

struct CoreThresholds {
    /// An actor with fewer timers and other resources keeps those that have ended.
    static constexpr Threshold min_resources_to_sweep{8, 1};
    /// Admission control keeps the measurements of this many unused mailboxes in each shard.
    static constexpr Threshold min_mailboxes_to_sweep{16, 1};
    /// The records of handlers that have ended are removed from this number on.
    static constexpr Threshold min_handlers_to_prune{64, 1};
};

} // namespace janus::detail
