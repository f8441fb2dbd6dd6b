#pragma once
// Planted bugs are deliberate mistakes in the runtime. Tests enable one at a time, to prove that
// the simulator detects it. They are compiled only with the CMake option JANUS_PLANTED_BUGS, which
// the presets for testing set, so an installed library does not contain them.

#include <cstdint>

namespace janus::detail {

inline constexpr bool has_planted_bugs = JANUS_PLANTED_BUGS;

enum class PlantedBug : std::uint8_t {
    // -- peer
    replies_twice,
    forgets_monitor,
    delivers_twice,
    hides_full_mailbox,
    sends_no_heartbeats,

    // -- membership
    serves_alone,
    writes_nothing_back,
    votes_during_lease_grant,
    trusts_server_clock,
    adopts_timeline_early,
    counts_old_votes,

    // -- placement
    replies_without_lease,
    takes_from_living,
    leaves_early,
    stalls_migration,
    ignores_pending_subscriber,
    overtakes_itself,
    misses_end_of_activation,
    drops_transferred_state,

    // -- rebalancing
    ignores_load_of_target,

    // -- grain
    sends_before_commit,
    drops_failed_write,
    reminds_early,
    forgets_reminder,

    // -- group
    hides_gap,
    keeps_lost_members,

    // -- session
    replies_before_backup,
    drops_session_copy_early,

    // -- supervision
    restarts_wrongly,
    keeps_orphaned_child,
    drains_without_mailbox,

    // -- posts
    ignores_post_mark,
    ignores_post_floor,
    prunes_needed_mark,
    delivers_unstored_clock,
    skips_post,
    blocks_oldest_post,
    delivers_post_early,
    acknowledges_post_early,
    reports_outbox_early,
    keeps_refused_turn,
    ignores_call_key,

    // -- queries
    ignores_incomplete_index,
};

// The simulator's implementation of `Faults` also implements this interface.
class PlantedBugs {
public:
    // Returns whether the bug should take effect now.
    virtual bool should_inject(PlantedBug bug) noexcept = 0;

protected:
    ~PlantedBugs() = default;
};

} // namespace janus::detail
