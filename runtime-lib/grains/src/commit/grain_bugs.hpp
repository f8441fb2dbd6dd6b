#pragma once
// The planted bugs of the component `grains`, by subject. Tests enable one at a time, to prove that
// the simulator detects it. Each name says what the runtime then does wrong; see PlantedBug.

#include "seams/planted_bugs.hpp"

namespace janus::detail::bugs {

// -- grain
inline constexpr PlantedBug sends_before_commit{"sends_before_commit"};
inline constexpr PlantedBug drops_failed_write{"drops_failed_write"};
inline constexpr PlantedBug trusts_machine_clock{"trusts_machine_clock", PlantedBug::always};
inline constexpr PlantedBug reminds_early{"reminds_early"};
inline constexpr PlantedBug forgets_reminder{"forgets_reminder", PlantedBug::always};
inline constexpr PlantedBug keeps_panicked_segment{"keeps_panicked_segment", PlantedBug::always};

// -- posts
inline constexpr PlantedBug ignores_post_mark{"ignores_post_mark"};
inline constexpr PlantedBug accepts_outdated_delivery{"accepts_outdated_delivery",
                                                      PlantedBug::always};
inline constexpr PlantedBug ignores_post_floor{"ignores_post_floor"};
inline constexpr PlantedBug prunes_needed_mark{"prunes_needed_mark"};
inline constexpr PlantedBug delivers_unstored_clock{"delivers_unstored_clock"};
inline constexpr PlantedBug skips_post{"skips_post"};
inline constexpr PlantedBug blocks_oldest_post{"blocks_oldest_post", PlantedBug::always};
inline constexpr PlantedBug delivers_post_early{"delivers_post_early"};
inline constexpr PlantedBug acknowledges_post_early{"acknowledges_post_early"};
inline constexpr PlantedBug reports_outbox_early{"reports_outbox_early"};
inline constexpr PlantedBug keeps_refused_turn{"keeps_refused_turn"};
inline constexpr PlantedBug ignores_call_key{"ignores_call_key"};

// -- atomic turns that hold their grain
inline constexpr PlantedBug read_passes_held_grain{"read_passes_held_grain", PlantedBug::always};
inline constexpr PlantedBug keeps_aborted_turn{"keeps_aborted_turn", PlantedBug::always};
inline constexpr PlantedBug merge_drops_guests{"merge_drops_guests", PlantedBug::always};

// -- provisional incarnations
inline constexpr PlantedBug reads_for_later_message{"reads_for_later_message", PlantedBug::always};
inline constexpr PlantedBug replies_before_claim{"replies_before_claim", PlantedBug::always};
inline constexpr PlantedBug sends_without_claim{"sends_without_claim", PlantedBug::always};
inline constexpr PlantedBug settles_without_claim{"settles_without_claim", PlantedBug::always};
inline constexpr PlantedBug retries_claiming_write{"retries_claiming_write", PlantedBug::always};
inline constexpr PlantedBug repeats_unknown_claim{"repeats_unknown_claim", PlantedBug::always};

// -- purge
inline constexpr PlantedBug purges_needed_mark{"purges_needed_mark", PlantedBug::always};
inline constexpr PlantedBug purges_active_grain{"purges_active_grain", PlantedBug::always};
inline constexpr PlantedBug ignores_purge_horizon{"ignores_purge_horizon", PlantedBug::always};

// -- tables
inline constexpr PlantedBug merge_drops_entries{"merge_drops_entries", PlantedBug::always};
inline constexpr PlantedBug hands_over_no_entries{"hands_over_no_entries", PlantedBug::always};
inline constexpr PlantedBug reads_past_commits{"reads_past_commits", PlantedBug::always};
inline constexpr PlantedBug reads_foreign_entries{"reads_foreign_entries", PlantedBug::always};
inline constexpr PlantedBug keeps_undone_entries{"keeps_undone_entries", PlantedBug::always};
inline constexpr PlantedBug erase_keeps_entries{"erase_keeps_entries", PlantedBug::always};

// -- queries
inline constexpr PlantedBug ignores_incomplete_index{"ignores_incomplete_index"};

} // namespace janus::detail::bugs
