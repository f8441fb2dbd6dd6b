#pragma once
// The planted bugs of the component `api`.

#include "seams/planted_bugs.hpp"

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
