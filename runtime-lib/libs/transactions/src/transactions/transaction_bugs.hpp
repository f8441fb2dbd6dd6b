#pragma once
// The planted bugs of transactions; see PlantedBug. commit/grain_bugs.hpp has three more.

#include "commit/grain_bugs.hpp"

namespace janus::detail {

namespace bugs {
inline constexpr PlantedBug every_request_waits{"every_request_waits", PlantedBug::always};
inline constexpr PlantedBug stores_key_after_commit{"stores_key_after_commit", PlantedBug::always};
inline constexpr PlantedBug releases_effects_at_hold{"releases_effects_at_hold",
                                                     PlantedBug::always};
inline constexpr PlantedBug hands_over_early{"hands_over_early", PlantedBug::always};
inline constexpr PlantedBug omits_unchanged_write{"omits_unchanged_write", PlantedBug::always};
inline constexpr PlantedBug accepts_outdated_request{"accepts_outdated_request",
                                                     PlantedBug::always};
inline constexpr PlantedBug timeout_undoes_turn{"timeout_undoes_turn", PlantedBug::always};
inline constexpr PlantedBug settling_only_reads{"settling_only_reads", PlantedBug::always};
inline constexpr PlantedBug settling_always_undoes{"settling_always_undoes", PlantedBug::always};
inline constexpr PlantedBug ends_while_held{"ends_while_held", PlantedBug::always};
inline constexpr PlantedBug keeps_duplicate_turn{"keeps_duplicate_turn", PlantedBug::always};
inline constexpr PlantedBug merges_claim{"merges_claim", PlantedBug::always};
inline constexpr PlantedBug trusts_provisional_refusal{"trusts_provisional_refusal",
                                                       PlantedBug::always};
} // namespace bugs

/// A simulation without faults sets this, to show that no transaction needs a timer to end.
inline thread_local constinit bool is_hold_limit_off = false;

} // namespace janus::detail
