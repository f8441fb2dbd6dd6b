#pragma once
// What the purge needs from a store: its requests, and the time for which the remains of a grain
// stay. See docs/internals/purge.md.

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <vector>

#include <janus/store.hpp>
#include <janus/values/time_values.hpp>

#include "seams/node_clock.hpp"

namespace janus::detail {

/// A `purge_at` that makes the purge examine a row at its next opportunity.
inline constexpr RowTime purge_at_once{1};
/// A `CandidateQuery::until` that includes all candidates.
inline constexpr RowTime max_row_time{INT64_MAX};

/// A place in the order in which a store lists its candidates.
struct PurgePosition {
    RowTime purge_at = {};
    StoreKey stored_key = {}; ///< An engine may store a long key in another form.

    friend auto operator<=>(PurgePosition const&, PurgePosition const&) = default;
};

/// A row that has a `purge_at`, or has no fields because it is only claimed, is erased or has
/// `no_fields_revision`.
struct PurgeCandidate {
    StoreKey key;
    PurgePosition position;
    RowTime stored_at = {}; ///< Is not set if the row is only claimed.
    std::uint64_t owner = 0;
    bool is_owner_alive = false; ///< Unspecified for the rows of this process.
};

/// Asks for up to `limit` candidates that follow the position `after`.
struct CandidateQuery {
    PurgePosition after;
    RowTime until = {}; ///< The highest `purge_at`.
    std::size_t limit = 0;
};

/// The result of a CandidateQuery.
struct CandidatePage {
    StoreStatus status = StoreStatus::unavailable;
    std::vector<PurgeCandidate> rows = {};
    StoreFailure failure = {};
    bool has_retired_tables = false; ///< `StoreTables::purge_entries` has work.
};

/// Changes a row without claiming it. It conflicts unless the owner, the epoch, the etag and the
/// write id are still those of `row`.
struct RowEdit {
    enum class Kind : std::uint8_t {
        postpone, ///< Sets only `purge_at`, which the row's owner does not notice.
        rewrite,  ///< Also sets the bytes, checksum, revision and `stored_at`, and raises the etag.
        remove    ///< Deletes the row and everything that belongs to it.
    };

    Kind kind = Kind::postpone;
    StoreKey key;
    StoreRow row;
    bool only_if_owner_dead = false; ///< Also conflicts if the store knows that the owner is alive.
    /// For `remove`, a time that no logical clock in the row has passed.
    Timestamp logical_time = {};
};

/// Returns whether the row is a PurgeCandidate after the write.
inline bool leaves_candidate(StoreWrite const& write)
{
    return write.erase || write.revision == no_fields_revision || write.purge_at.is_set();
}

/// The requests with which the purge finds, trims and deletes rows.
class StorePurging {
public:
    using CandidatesListed = std::function<void(CandidatePage)>;

    /// Lists candidates in the order of their positions. The cost does not depend on other rows.
    virtual void list_candidates(CandidateQuery query, CandidatesListed done) = 0;
    /// Carries out the edit before all later requests for its row, or never.
    virtual void edit(RowEdit change, Store::Committed done) = 0;
    /// Calls `notify` after the next write of this process that leaves a candidate, in place of any
    /// earlier function. Returns false if the store must be polled instead.
    virtual bool try_notify_once(std::function<void()> /* notify */) { return false; }
    /// Returns the highest `logical_time` of the rows that were deleted before the last finished
    /// request.
    virtual Timestamp deleted_logical_time() const { return {}; }

protected:
    ~StorePurging() = default;
};

/// No row is deleted sooner after its last write, so a writer that reads its row within this time
/// can tell whether its write was stored.
inline constexpr Duration min_row_lifetime = milliseconds(500);

/// PurgePeriod says how long the remains of a grain stay in the store, and so what a row that has
/// been deleted can have held. Each node has one in a slot. Any thread may use it.
class PurgePeriod {
public:
    /// The shortest period that can be configured.
    static constexpr Duration minimum = seconds(1);

    PurgePeriod(NodeClock& clock, Duration configured)
        : clock_(clock), length_(std::clamp(configured, minimum, max_timer_delay))
    {}

    /// Returns the confirmed wall time, by which the purge judges the age of rows.
    Timestamp now() const { return clock_.confirmed_time(); }
    Duration length() const { return length_; }
    /// Returns a time that no logical clock in a deleted row had passed.
    Timestamp horizon() const
    {
        return std::max(clock_.wall_time() - milliseconds(length_.millis() / 2),
                        deleted_logical_time());
    }
    /// See `StorePurging::deleted_logical_time`. It is ahead of the clock only after a jump back.
    Timestamp deleted_logical_time() const
    {
        StorePurging const* const purging = purging_;
        return purging != nullptr ? purging->deleted_logical_time() : Timestamp();
    }
    /// Names the node's store, which may be null, and must outlive the node's grains.
    void use_store(StorePurging const* purging) { purging_ = purging; }
    /// Returns how long a row keeps obsolete data before the purge examines it. The rest of the
    /// period allows for the pauses of the scan, and for a second attempt at an active grain.
    Duration cleanup_interval() const { return milliseconds(length_.millis() / 4); }

private:
    NodeClock& clock_;
    Duration const length_;
    std::atomic<StorePurging const*> purging_{nullptr};
};

} // namespace janus::detail
