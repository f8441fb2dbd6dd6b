#pragma once
// RowPurge decides what becomes of one candidate, and carries that out. It never activates the
// grain. docs/internals/purge.md states the rules, and why they are safe.

#include <optional>

#include "activation/grain_host.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "store/purging.hpp"
#include "store/store_health.hpp"

namespace janus::detail {

struct PurgeContext {
    GrainHost& host;
    Store& store;
    PurgePeriod const& period;
    std::function<void()> notify = {};  ///< Has the tasks polled. Any thread may call it.
    mutable RequestLimit requests = {}; ///< The scan abandons those that take too long.
};

/// The grain to which a row belongs.
struct GrainOfRow {
    GrainType const* type = nullptr;
    std::string key;

    /// The type is null if the program does not know it.
    static GrainOfRow find(GrainHost const& host, StoreKey const& row);
    bool is_active_on(GrainHost& host) const;
};

/// What a grain must do in the place of the purge if it is active.
struct GrainCleanup {
    std::optional<StoreRow> folded; ///< The row without its change log, if it has one.
    bool prunes_marks = false;
};

/// Returns the time between two removals of expired replies from one row.
Duration trim_interval(GrainType const& type, PurgePeriod const& period);

class RowPurge {
public:
    enum class Outcome : std::uint8_t {
        edited,
        soon_due, ///< The row is not worth a write that postpones it.
        skipped   ///< The row is in use, or the store has failed.
    };

    /// `context` must outlive the object. The candidate's owner must be this process or be dead.
    RowPurge(PurgeContext const& context, GrainOfRow grain, PurgeCandidate candidate)
        : context_(context), grain_(std::move(grain)), candidate_(std::move(candidate))
    {}
    RowPurge(RowPurge const&) = delete;
    RowPurge& operator=(RowPurge const&) = delete;

    PolledTask<Outcome>& task() { return task_; }
    /// Returns the size of the row, or 0 until it has been read.
    std::size_t row_bytes() const { return row_bytes_; }

private:
    PolledTask<Outcome> run();
    void plan_for_session();
    PolledTask<> plan_for_grain();
    void remove_expired_replies(StoredReplies& replies);
    PolledTask<> remove_settled_marks(StoredPosts& posts, bool only_with_outcome);
    RowTime deletion_time(StoredPosts const& posts) const;
    void remove_at(RowTime time);
    PolledTask<std::optional<StoreRow>> read(StoreKey key);
    PolledTask<bool> apply(RowEdit change);

    PurgeContext const& context_;
    GrainOfRow const grain_;
    PurgeCandidate const candidate_;
    RowTime const now_{context_.period.now()};
    Duration const period_ = context_.period.length();
    RowEdit plan_;
    GrainCleanup cleanup_;
    std::size_t row_bytes_ = 0;
    PolledTask<Outcome> task_ = run();
};

} // namespace janus::detail
