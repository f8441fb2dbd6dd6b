#pragma once
// The thresholds of the component `api`, each with its real and its lowest value.

#include "seams/threshold.hpp"

namespace janus::detail {

struct ApiThresholds {
    /// A client acknowledges every eighth frame, so a fast one never makes the server wait.
    static constexpr Threshold window_frames{16, 8, Threshold::pacing};
    /// A string is sent as a delta if that saves more than the delta adds to the text.
    static constexpr Threshold min_kept_text_bytes{8, 1, Threshold::pacing};
};

} // namespace janus::detail
