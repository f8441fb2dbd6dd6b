#pragma once
// What the component `api` shows to operators and to the simulator: its metrics, its thresholds and
// its planted bugs. Any thread may use them.

#include "observe/metrics.hpp"
#include "seams/planted_bugs.hpp"
#include "seams/threshold.hpp"

namespace janus::detail {

struct ApiMetrics {
    explicit ApiMetrics(MetricFamily::Registry& registry)
        : failed_calls(registry, "janus_api_failed_calls_total",
                       "Calls of clients that have failed, for any reason.",
                       {MetricLabel{"cause", {"crash", "error", "other"}}}),
          viewers(registry, "janus_api_subscriptions", "Live views that clients follow here."),
          view_bytes(registry, "janus_api_view_bytes",
                     "Estimated size of the values that are kept for those clients."),
          refusals(registry, "janus_api_refusals_total",
                   "Calls, reads, subscriptions and connections of clients that were refused or "
                   "have failed.",
                   {MetricLabel{"error",
                                {"BadRequest", "Forbidden", "Internal", "TooManyRequests",
                                 "Unauthenticated", "Unavailable"}}}),
          room_viewers(registry, "janus_api_viewers", "Viewers of the rooms that run here."),
          late_ticks(registry, "janus_api_late_ticks_total",
                     "Ticks that were skipped, or began more than half a period late."),
          dropped_inputs(registry, "janus_api_dropped_inputs_total",
                         "Inputs of clients that were refused, or dropped under overload.")
    {}

    CounterMetric<1> failed_calls; ///< by cause
    GaugeMetric<0> viewers;
    GaugeMetric<0> view_bytes;
    CounterMetric<1> refusals; ///< by error
    GaugeMetric<0> room_viewers;
    CounterMetric<0> late_ticks;
    CounterMetric<0> dropped_inputs;
};

/// Each threshold has its real and its lowest value.
struct ApiThresholds {
    /// A client acknowledges every eighth frame, so a fast one never makes the server wait.
    static constexpr Threshold window_frames{16, 8, Threshold::pacing};
    /// A string is sent as a delta if that saves more than the delta adds to the text.
    static constexpr Threshold min_kept_text_bytes{8, 1, Threshold::pacing};
};

} // namespace janus::detail

// The simulator can switch these on, to prove that its checks find them.
namespace janus::detail::bugs {

inline constexpr PlantedBug runs_denied_call{"runs_denied_call", PlantedBug::always};
inline constexpr PlantedBug repeats_sequence{"repeats_sequence"};
inline constexpr PlantedBug authorizes_view_once{"authorizes_view_once", PlantedBug::always};
inline constexpr PlantedBug shows_uncommitted_view{"shows_uncommitted_view", PlantedBug::always};
inline constexpr PlantedBug misses_view_change{"misses_view_change", PlantedBug::always};
inline constexpr PlantedBug serves_cached_view{"serves_cached_view", PlantedBug::always};
inline constexpr PlantedBug resumes_wrong_base{"resumes_wrong_base", PlantedBug::always};
inline constexpr PlantedBug forgets_slow_viewer{"forgets_slow_viewer", PlantedBug::always};
inline constexpr PlantedBug keeps_unused_feed{"keeps_unused_feed", PlantedBug::always};

} // namespace janus::detail::bugs
