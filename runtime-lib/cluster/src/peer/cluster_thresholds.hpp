#pragma once
// The thresholds of the component `cluster`: the real value, and the lowest that tests may choose.

#include "seams/threshold.hpp"

namespace janus::detail {

struct ClusterThresholds {
    // -- links

    /// A larger frame is sent in pieces, so that frames for other receivers can pass it.
    static constexpr Threshold bulk_piece_bytes{64 << 10, 64, Threshold::pacing};
    /// So many bytes are written or acknowledged without waiting for more.
    static constexpr Threshold large_write_bytes{256 << 10, 1};
    /// An empty buffer of a link is freed if it is larger.
    static constexpr Threshold max_idle_buffer_bytes{16 << 20, 0};
    /// Senders pause above this many unacknowledged bytes, which is enough to keep a fast link
    /// busy.
    static constexpr Threshold send_window_bytes{4 << 20, 256, Threshold::pacing};
    /// With more full mailboxes than this, a timer checks them instead of every turn.
    static constexpr Threshold max_mailboxes_checked_per_turn{64, 0, Threshold::pacing};

    // -- placement

    /// A draining node with more grains than this unloads idle ones instead of migrating them.
    static constexpr Threshold many_hosted_grains{2'048, 0, Threshold::pacing};
    /// A migrating state is sent in pieces, which stay far below the limit of a frame.
    static constexpr Threshold state_piece_bytes{1 << 20, 64};
    /// As many migrations run at once as can share one transaction of the store.
    static constexpr Threshold max_concurrent_migrations{256, 1, Threshold::pacing};
    /// Resuming all hibernating grains at once would take five times their memory.
    static constexpr Threshold max_concurrent_unloadings{2'048, 1, Threshold::pacing};

    // -- clients, groups and sessions

    /// A cell and its route take about a kilobyte. Beyond this number, idle routes are dropped
    /// sooner.
    static constexpr Threshold max_idle_routes{65'536, 0};
    /// A turn ends after about this many deliveries, so that members can handle their messages
    /// while those are still in the cache.
    static constexpr Threshold max_group_turn_cost{8'192, 1};
    /// A turn inspects this many sessions, which takes less than a millisecond.
    static constexpr Threshold sessions_per_turn{256, 1, Threshold::pacing};
    /// As many sessions are maintained at once as can share one transaction of the store. The limit
    /// keeps the loss of a node from overloading the store and the remaining nodes.
    static constexpr Threshold max_maintained_sessions{256, 1, Threshold::pacing};
    /// In an outage of the store, one attempt to start maintenance postpones at most this many
    /// sessions, which bounds its work.
    static constexpr Threshold max_postponed_sessions{32, 1, Threshold::pacing};
};

} // namespace janus::detail
