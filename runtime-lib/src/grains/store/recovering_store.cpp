#include "store/recovering_store.hpp"

#include <utility>

#include "store/view/view_request.hpp"

namespace janus::detail {

namespace {

constexpr char const* recovering =
    "a standby has taken over, and the nodes are writing back the commits that it lacks.";
constexpr char const* unconfirmed_primary =
    "this node cannot confirm that its database server is still the primary.";

} // namespace

// Every pending store call shares this object, and its destructor reports the result. It needs no
// lock, because the store runs one callback at a time.
struct RecoveringStore::Progress : Recovery {
    explicit Progress(std::function<void(Recovery)> call) : done(std::move(call)) {}
    ~Progress() { done(*this); }

    std::function<void(Recovery)> done;
};

// The inner store runs its last callbacks while it is destroyed. They use this object's members and
// `store_`, so both must stay valid until then.
RecoveringStore::~RecoveringStore()
{
    delete store_.get();
    static_cast<void>(store_.release());
}

bool RecoveringStore::refuses(Access needed, Loaded const& done) const
{
    bool const is_refused = access_ < needed;
    if (is_refused) {
        done({.row = {}, .failure = {recovering}});
    }
    return is_refused;
}

// Rows that were read are remembered too, because their former owner may be gone and unable to
// restore its last writes.
Store::Loaded RecoveringStore::with_recording(StoreKey const& key, Loaded done)
{
    if (!is_recording_) {
        return done;
    }
    return [this, key, done = std::move(done)](LoadResult found) {
        if (found.status == StoreStatus::done) {
            LockGuard const guard(lock_);
            if (found.row.owner != owner()) {
                recent_.mark_released(key);
            } else if (period_ != nullptr && is_old_remains(found.row, RowTime(period_->now()))) {
                recent_.found_old_remains(key, found.row);
            } else {
                recent_.found(key, found.row);
            }
        }
        done(std::move(found));
    };
}

void RecoveringStore::read(StoreKey key, Loaded done)
{
    if (!refuses(Access::own_rows, done)) {
        store_->read(key, with_recording(key, std::move(done)));
    }
}

void RecoveringStore::locate(StoreKey key, Loaded done)
{
    if (!refuses(Access::all, done)) {
        store_->locate(key, with_recording(key, std::move(done)));
    }
}

void RecoveringStore::claim(StoreClaim claim, Loaded done)
{
    if (!refuses(Access::all, done)) {
        store_->claim(claim, with_recording(claim.key, std::move(done)));
    }
}

void RecoveringStore::commit(StoreWrite write, Committed done)
{
    if (access_ == Access::none) {
        return done({.failure = {recovering}});
    }
    if (is_recording_) {
        done = [this, write, writer = owner(),
                done = std::move(done)](CommitResult result) mutable {
            if (result.status == StoreStatus::done) {
                LockGuard const guard(lock_);
                recent_.written(std::move(write), writer);
            }
            done(std::move(result));
        };
    }
    store_->commit(std::move(write), std::move(done));
}

void RecoveringStore::release(StoreKey key)
{
    {
        LockGuard const guard(lock_);
        recent_.mark_released(key);
    }
    if (access_ == Access::all) {
        store_->release(std::move(key));
    }
}

void RecoveringStore::trust_server_until(Clock& clock, Duration time_since_boot) noexcept
{
    trusted_until_ns_ = time_since_boot.nanoseconds();
    clock_ = &clock;
}

bool RecoveringStore::may_be_former_primary() const
{
    Clock* const clock = clock_;
    return clock != nullptr && clock->boot_nanoseconds() >= trusted_until_ns_;
}

void RecoveringStore::list(StoreKey from, std::size_t limit, Listed done)
{
    if (may_be_former_primary()) {
        return done({.failure = {unconfirmed_primary}});
    }
    store_->list(std::move(from), limit, std::move(done));
}

void RecoveringStore::list_candidates(CandidateQuery query, CandidatesListed done)
{
    store_->features().purging->list_candidates(std::move(query), std::move(done));
}

// An edit is not written back, because the purge repeats what a failover has undone.
void RecoveringStore::edit(RowEdit change, Committed done)
{
    if (access_ != Access::all || may_be_former_primary()) {
        return done({.failure = {recovering}});
    }
    if (change.kind == RowEdit::Kind::remove) {
        done = [this, key = change.key, done = std::move(done)](CommitResult result) {
            if (result.status == StoreStatus::done) {
                LockGuard const guard(lock_);
                recent_.forget(key);
            }
            done(std::move(result));
        };
    }
    store_->features().purging->edit(std::move(change), std::move(done));
}

void RecoveringStore::note_standby()
{
    if (period_ != nullptr) {
        period_->note_standby();
    }
}

bool RecoveringStore::protects(std::string_view type, std::string const& key)
{
    if (period_ == nullptr || !period_->has_standby()) {
        return false;
    }
    LockGuard const guard(lock_);
    return recent_.contains({std::string(type), key});
}

bool RecoveringStore::is_old_remains(StoreRow const& row, RowTime time) const
{
    return row.etag != 0 && !row.has_fields() &&
           row.stored_at < time - divide(period_->length_with_standby(), 2);
}

// A row that is ahead of a much later write was deleted before that write.
bool RecoveringStore::is_deletion_lost(RecentWrites::Row const& known, StoreRow const& found) const
{
    return period_ != nullptr && store_->features().purging != nullptr && !known.writes.empty() &&
           found.write_id != known.writes.back().write_id &&
           (found.etag >= known.etag || found.epoch > known.epoch) &&
           is_old_remains(found, known.writes.back().stored_at);
}

StoreFeatures RecoveringStore::features()
{
    StoreFeatures offered = store_->features();
    offered.views = offered.views != nullptr ? this : nullptr;
    offered.purging = offered.purging != nullptr ? this : nullptr;
    offered.timelines = this;
    return offered;
}

// The request has its own connection, so it can reach the new server in the middle of a recovery
// that has begun after it was submitted.
void RecoveringStore::use_view(ViewRequest const& request, ViewUsed done)
{
    std::uint64_t const recoveries = recoveries_;
    if (access_ != Access::all) {
        return done({.failure = {recovering}});
    }
    if (may_be_former_primary()) {
        return done({.failure = {unconfirmed_primary}});
    }
    StoreViews& views = *store_->features().views;
    views.use_view(request, [this, recoveries, done = std::move(done)](ViewResult result) {
        done(recoveries == recoveries_ ? std::move(result) : ViewResult{.failure = {recovering}});
    });
}

void RecoveringStore::stay_on(std::uint64_t timeline)
{
    StoreTimelines const* const timelines = store_->features().timelines;
    is_recording_ = timeline != 0 && (timelines == nullptr || timelines->can_lose_commits());
    pass_on_timeline(timeline);
}

void RecoveringStore::pass_on_timeline(std::uint64_t timeline)
{
    if (StoreTimelines* const timelines = store_->features().timelines) {
        timelines->stay_on(timeline);
    }
}

void RecoveringStore::age()
{
    LockGuard const guard(lock_);
    recent_.age();
}

void RecoveringStore::forget()
{
    LockGuard const guard(lock_);
    recent_ = {};
}

void RecoveringStore::recover(std::uint64_t timeline, std::function<void(Recovery)> done)
{
    access_ = Access::none;
    ++recoveries_;
    if (!is_recording_) { // nothing is written back, so a silent worker need not be awaited
        pass_on_timeline(timeline);
        return done({});
    }
    store_->flush([this, timeline, done = std::move(done)](ListResult const&) {
        pass_on_timeline(timeline);
        auto const progress = std::make_shared<Progress>(done);
        RecentWrites::Rows rows;
        {
            LockGuard const guard(lock_);
            rows = recent_.all();
        }
        for (auto& [key, row] : rows) {
            recover_row(key, std::move(row), progress);
        }
    });
}

void RecoveringStore::recover_row(StoreKey const& key, RecentWrites::Row row,
                                  std::shared_ptr<Progress> const& progress)
{
    store_->read(key, [this, key, row = std::move(row), progress](LoadResult found) {
        if (found.status != StoreStatus::done) {
            progress->has_failed |= !found.failure.is_row_specific;
            return;
        }
        if (is_deletion_lost(row, found.row)) {
            auto const resume = [this, key, row, progress](CommitResult const& result) {
                if (result.status == StoreStatus::done) {
                    recover_row(key, row, progress);
                } else {
                    progress->has_failed = true;
                }
            };
            return store_->features().purging->edit({RowEdit::Kind::remove, key, found.row},
                                                    resume);
        }
        std::optional<StoreWrite> missing = row.missing_in(found.row);
        if (row.owner == owner()) {
            progress->is_whole &= found.row.owner == row.owner && found.row.epoch == row.epoch &&
                                  (missing ? missing->expect_etag + 1 : found.row.etag) >= row.etag;
        }
        if (missing) {
            store_->commit(*std::move(missing), [progress](CommitResult const& result) {
                progress->restored += result.status == StoreStatus::done ? 1 : 0;
                // A conflict means that another node has already restored a newer state.
                progress->has_failed |=
                    result.status > StoreStatus::conflict && !result.failure.is_row_specific;
            });
        }
    });
}

} // namespace janus::detail
