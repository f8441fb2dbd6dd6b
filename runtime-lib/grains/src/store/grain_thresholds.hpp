#pragma once
// The thresholds of the component `grains`: the real value, and the lowest that tests may choose.

#include "seams/threshold.hpp"

namespace janus::detail {

struct GrainThresholds {
    // -- state and commits

    /// A state of this size is written as changes.
    static constexpr Threshold large_state_bytes{1'024, 1};
    /// A state of this size is not encoded again after it has been loaded.
    static constexpr Threshold huge_state_bytes{4 << 20, 1};
    /// A snapshot is written when a row with its changes would reach this share of the state's
    /// size.
    static constexpr Threshold max_log_percent{200, 150};
    /// This bounds the work that one failed commit undoes.
    static constexpr Threshold max_queued_turns{256, 1, Threshold::pacing};
    /// This bounds the memory of the write that waits for an earlier one.
    static constexpr Threshold max_queued_bytes{1 << 20, 1, Threshold::pacing};
    /// So many grains may look up, claim or load their rows at once.
    static constexpr Threshold max_store_permits{512, 2, Threshold::pacing};

    // -- memory

    /// Idle grains release their cells once a node has more grains than this.
    static constexpr Threshold max_cells{2'048, 0};
    /// Each of the 64 shards of names archives its inactive grains beyond this number.
    static constexpr Threshold max_inactive_names{256, 1};
    /// Resuming all hibernating grains at once would take five times their memory.
    static constexpr Threshold max_resumed_at_shutdown{8'192, 1, Threshold::pacing};

    // -- scans

    /// This many grains begin their due work together. They fill one transaction of the store.
    static constexpr Threshold due_batch_size{256, 1, Threshold::pacing};
    /// The next page is read when half of a page has been handled, which bounds the grains in
    /// progress.
    static constexpr Threshold due_page_size{4'096, 2, Threshold::pacing};
    /// While the store is congested, the pages are small, so that reminders are slowed down like
    /// sends.
    static constexpr Threshold congested_page_size{32, 2, Threshold::pacing};
    /// Fewer dormant rows cost too little to be set aside.
    static constexpr Threshold min_dormant_rows{32, 1, Threshold::pacing};
    /// These reads take half of a batch of the store.
    static constexpr Threshold max_dormancy_reads{128, 1, Threshold::pacing};
    /// The edits of a page fit into one batch of the store, which bounds the delay of commits.
    static constexpr Threshold purge_page_size{256, 1, Threshold::pacing};
    /// A page of keys or of a backfill takes half of a batch of the store.
    static constexpr Threshold listing_page_size{128, 2, Threshold::pacing};

    // -- posts

    /// A post to each of many grains would otherwise queue all their activations ahead of any call.
    /// Receivers that are slow for reasons of their own stop counting after the interval.
    static constexpr Threshold max_recent_sequences{512, 1, Threshold::pacing};
    /// The receiver stores this many turns with one write.
    static constexpr Threshold max_delivery_posts{256, 1, Threshold::pacing};
    /// A larger delivery of posts would hold up the other messages on its link.
    static constexpr Threshold max_delivery_bytes{256 << 10, 1, Threshold::pacing};
    /// Recovered posts share a record, and all of them become suspects if the process ends.
    static constexpr Threshold max_posts_per_attempt{32, 1, Threshold::pacing};
    /// A few marks cost less than the queries that would remove them.
    static constexpr Threshold max_unpruned_marks{8, 0};
    /// Looking through more marks at each write would take quadratic time for many senders.
    static constexpr Threshold max_marks_pruned_with_write{32, 0};
    /// This bounds the burst of queries in one round of pruning.
    static constexpr Threshold max_outbox_queries{4'096, 1, Threshold::pacing};

    // -- keys

    /// A larger request is stored as digests, so that it takes no more of the space for keys.
    static constexpr Threshold max_recorded_request_bytes{128, 0, Threshold::pacing};
    /// The callers of a grain's exposed cases share this space for their replies.
    static constexpr Threshold max_exposed_reply_bytes{2 << 20, 0, Threshold::pacing};
    /// Idempotency keys and clients each have this many buckets of tombstones, which makes 4 MiB.
    static constexpr Threshold tombstone_buckets{2'048, 1, Threshold::pacing};
    /// A bucket of this size takes no further tombstones. Each eviction stores one bucket.
    static constexpr Threshold tombstone_bucket_bytes{1'024, 64, Threshold::pacing};

    // -- workflows and the quarantine

    /// Further effects of one type of workflow on a node wait for a permit.
    static constexpr Threshold max_running_effects{4'096, 1, Threshold::pacing};
    /// Beyond so many effects that wait for a permit, the due rows of their type are left in the
    /// store.
    static constexpr Threshold max_unpaced_effects{16'384, 0, Threshold::pacing};
    /// All recorded work becomes suspect if the process ends, so its amount is limited.
    static constexpr Threshold max_recent_attempts{256, 1, Threshold::pacing};
    /// A larger ledger of attempts removes its stale entries sooner.
    static constexpr Threshold max_stale_attempts{4'096, 0, Threshold::pacing};

    // -- the copies of an idle grain's state

    /// Smaller copies are not worth the cell that the grain keeps until it has freed them.
    static constexpr Threshold min_trimmed_bytes{16 << 10, 1};
    /// A grain frees the copies after this idle time, and another millisecond for each kilobyte.
    /// Making the copies again then takes a negligible share of the time.
    static constexpr Threshold min_trim_delay_ms{10'000, 0};

    // -- large rows

    /// A low memory limit lowers this further; see `StoreGates::read_budget`.
    static constexpr Threshold max_read_budget{1 << 30, 1, Threshold::pacing};

    // -- tables

    /// Deleting so many entries delays the commits of other grains by a few milliseconds.
    static constexpr Threshold purged_entries_at_once{8'192, 1, Threshold::pacing};
    /// A grain's cache ends with its activation, and freeing more would take too long.
    static constexpr Threshold max_grain_cache_bytes{128 << 20, 0, Threshold::pacing};
    /// A loop over a table reads this many entries at once.
    static constexpr Threshold entries_read_ahead{512, 1, Threshold::pacing};
    /// Any other read asks for this many at least, so that a queue needs no read for each entry.
    static constexpr Threshold min_entries_read{8, 1, Threshold::pacing};
    /// A read takes the entries in pages of about this size.
    static constexpr Threshold entry_page_bytes{1 << 20, 1, Threshold::pacing};
    /// Changes and loops enlarge a cache only this far, because their entries are seldom read
    /// again.
    static constexpr Threshold max_sequential_cache_bytes{4 << 20, 0, Threshold::pacing};
};

} // namespace janus::detail
