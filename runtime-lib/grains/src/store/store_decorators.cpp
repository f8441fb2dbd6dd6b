// Implements FencedStore, and then the store that `make_faulty` returns.

#include "store/store_decorators.hpp"

#include <algorithm>
#include <utility>

#include "store/store_engine.hpp"
#include "store/tables.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

namespace {

constexpr char const* failing_over =
    "a standby has taken over, and not all nodes have followed it yet.";
constexpr char const* unconfirmed_primary =
    "this node cannot confirm that its database server is still the primary.";

} // namespace

// The inner store runs its last callbacks while it is destroyed. They use this object's members and
// `store_`, so both must stay valid until then.
FencedStore::~FencedStore()
{
    delete store_.get();
    static_cast<void>(store_.release());
}

bool FencedStore::try_refuse(Access needed, Loaded const& done) const
{
    bool const is_refused = access_ < needed;
    if (is_refused) {
        done({.row = {}, .failure = {failing_over}});
    }
    return is_refused;
}

// Another node's claim for this one can be visible although the synchronous standby lacks it, if
// that node has stopped waiting for its commit. A failover then undoes a claim that this node uses.
Store::Loaded FencedStore::recording_owner(StoreKey const& key, Loaded done)
{
    return [this, key, done = std::move(done)](LoadResult found) {
        if (found.status == StoreStatus::done && found.row.owner == owner()) {
            LockGuard const guard(lock_);
            own_rows_[key] = found.row.epoch;
        } else if (found.status == StoreStatus::done) {
            forget_row(key);
        }
        done(std::move(found));
    };
}

void FencedStore::forget_row(StoreKey const& key)
{
    LockGuard const guard(lock_);
    own_rows_.erase(key);
    earlier_own_rows_.erase(key);
}

// The standby that has confirmed a heartbeat has all that was read before the heartbeat was sent.
void FencedStore::on_heartbeat()
{
    LockGuard const guard(lock_);
    earlier_own_rows_ = std::exchange(own_rows_, {});
}

void FencedStore::read(StoreRead request, Loaded done)
{
    if (!try_refuse(Access::own_rows, done)) {
        store_->read(request, recording_owner(request.key, std::move(done)));
    }
}

void FencedStore::locate(StoreRead request, Loaded done)
{
    if (!try_refuse(Access::all, done)) {
        store_->locate(request, recording_owner(request.key, std::move(done)));
    }
}

// A deferred claim is a plain read, which a former primary would serve too.
void FencedStore::claim(StoreClaim claim, Loaded done)
{
    claim.is_deferred = claim.is_deferred && !may_be_former_primary();
    if (!try_refuse(Access::all, done)) {
        store_->claim(claim, recording_owner(claim.key, std::move(done)));
    }
}

void FencedStore::commit(StoreWrite write, Committed done)
{
    auto const claims = [](GuestWrite const& guest) { return guest.write.claim.has_value(); };
    bool const changes_owner = write.claim || std::ranges::any_of(guests_of(write), claims);
    ++unqueued_commits_;
    if (access_ < (changes_owner ? Access::all : Access::own_rows)) {
        --unqueued_commits_;
        return done({.failure = {failing_over}});
    }
    store_->commit(std::move(write), std::move(done));
    --unqueued_commits_;
}

void FencedStore::release(StoreKey key)
{
    if (access_ == Access::all) {
        forget_row(key);
        store_->release(std::move(key));
    }
}

void FencedStore::trust_server_until(Clock& clock, Duration time_since_boot) noexcept
{
    trusted_until_ns_ = time_since_boot.nanoseconds();
    clock_ = &clock;
}

bool FencedStore::may_be_former_primary() const
{
    Clock* const clock = clock_;
    return clock != nullptr && clock->boot_nanoseconds() >= trusted_until_ns_;
}

void FencedStore::list(StoreKey from, std::size_t limit, Listed done)
{
    if (may_be_former_primary()) {
        return done({.failure = {unconfirmed_primary}});
    }
    store_->list(std::move(from), limit, std::move(done));
}

void FencedStore::list_candidates(CandidateQuery query, CandidatesListed done)
{
    store_->features().purging->list_candidates(std::move(query), std::move(done));
}

void FencedStore::edit(RowEdit change, Committed done)
{
    if (access_ != Access::all || may_be_former_primary()) {
        return done({.failure = {failing_over}});
    }
    forget_row(change.key);
    store_->features().purging->edit(std::move(change), std::move(done));
}

StoreFeatures FencedStore::features()
{
    StoreFeatures offered = store_->features();
    offered.views = offered.views != nullptr ? this : nullptr;
    offered.purging = offered.purging != nullptr ? this : nullptr;
    return offered;
}

// The request has its own connection, so it can reach the new server after a failover that this
// node has noticed since the request was submitted.
void FencedStore::use_view(ViewRequest const& request, ViewUsed done)
{
    std::uint64_t const failovers = failovers_;
    if (access_ != Access::all) {
        return done({.failure = {failing_over}});
    }
    if (may_be_former_primary()) {
        return done({.failure = {unconfirmed_primary}});
    }
    StoreViews& views = *store_->features().views;
    views.use_view(request, [this, failovers, done = std::move(done)](ViewResult result) {
        done(failovers == failovers_ ? std::move(result) : ViewResult{.failure = {failing_over}});
    });
}

void FencedStore::stay_on(std::uint64_t timeline)
{
    if (StoreTimelines* const timelines = store_->features().timelines) {
        timelines->stay_on(timeline);
    }
}

// A commit that was submitted before the failover may hold a post whose sender's commit is lost, so
// it must fail before the fence moves.
void FencedStore::follow_failover(std::uint64_t timeline, std::function<void(Verdict)> done)
{
    access_ = Access::none;
    ++failovers_;
    StoreTimelines& timelines = *store_->features().timelines;
    if (!timelines.can_lose_commits()) { // so a silent worker need not be awaited
        timelines.stay_on(timeline);
        return done(Verdict::nothing_lost);
    }
    if (unqueued_commits_ != 0) {
        return done(Verdict::unknown);
    }
    store_->flush([this, &timelines, timeline, done = std::move(done)](ListResult const&) {
        timelines.stay_on(timeline);
        store_->probe(0, [this, &timelines, done](ListResult const& result) {
            if (result.status != StoreStatus::done) {
                return done(Verdict::unknown);
            }
            if (timelines.take_possible_loss()) {
                return done(Verdict::may_have_lost);
            }
            verify_own_rows(done);
        });
    });
}

// Checks that the new primary has the recent claims for this node.
void FencedStore::verify_own_rows(std::function<void(Verdict)> done)
{
    // The last read destroys this object. It needs no lock, because the store runs one callback at
    // a time.
    struct Verification {
        ~Verification() { done(verdict); }

        std::function<void(Verdict)> done;
        Verdict verdict = Verdict::nothing_lost;
    };
    Epochs rows;
    {
        LockGuard const guard(lock_);
        rows = own_rows_;
        rows.insert(earlier_own_rows_.begin(), earlier_own_rows_.end());
    }
    auto const all = std::make_shared<Verification>();
    all->done = std::move(done);
    for (auto const& [key, known] : rows) {
        store_->locate({key, 0}, [all, epoch = known](LoadResult const& found) {
            if (found.status == StoreStatus::done && found.row.epoch < epoch) {
                all->verdict = Verdict::may_have_lost;
            } else if (found.status != StoreStatus::done && !found.failure.is_row_specific) {
                all->verdict = std::max(all->verdict, Verdict::unknown);
            }
        });
    }
}

// -- injected faults

namespace {

// Delays and fails requests when `Faults` says so. A simulation has one thread, so it needs no
// lock.
class FaultyStore final : public ForwardingStore, public StoreViews, public StoreTables {
public:
    FaultyStore(std::unique_ptr<Store> store, Faults& faults)
        : ForwardingStore(std::move(store)), faults_(faults)
    {}

    StoreFeatures features() override
    {
        StoreFeatures offered = store_->features();
        offered.views = offered.views != nullptr ? this : nullptr;
        offered.tables = offered.tables != nullptr ? this : nullptr;
        return offered;
    }

    // Commits may complete both before and after the snapshot of a read that has begun.
    void read_entries(EntryQuery query, EntriesRead done) override
    {
        if (faults_.should_inject(Faults::Site::commit_refused)) {
            return done({});
        }
        maybe_delay([=, this] {
            tables().read_entries(query,
                                  [=, this](EntryPage page) { maybe_delay([=] { done(page); }); });
        });
    }
    void list_tables(StoreKey grain, TablesListed done) override
    {
        tables().list_tables(std::move(grain), std::move(done));
    }
    void purge_entries(std::size_t limit, EntriesPurged done) override
    {
        tables().purge_entries(limit, std::move(done));
    }

    void load(StoreRead request, Loaded done) override
    {
        maybe_delay([=, this] { store_->load(request, done); });
    }

    // The result is delayed rather than the request, so that it may be stale when it arrives.
    void locate(StoreRead request, Loaded done) override
    {
        store_->locate(std::move(request),
                       [=, this](LoadResult found) { maybe_delay([=] { done(found); }); });
    }

    void claim(StoreClaim claim, Loaded done) override
    {
        if (claim.is_deferred) {
            return store_->claim(std::move(claim), [=, this](LoadResult found) {
                maybe_delay([=] { done(found); });
            });
        }
        maybe_delay([=, this] {
            bool const is_unknown = faults_.should_inject(Faults::Site::outcome_unknown);
            store_->claim(claim, [=](LoadResult found) {
                done(is_unknown ? LoadResult{StoreStatus::unknown, {}} : std::move(found));
            });
        });
    }

    void commit(StoreWrite write, Committed done) override
    {
        ++late_commits_;
        maybe_delay([=, this] {
            --late_commits_;
            commit_now(write, done);
        });
    }

    // The request is delayed, so that a row may have been written since the backfill has read it.
    void use_view(ViewRequest const& request, ViewUsed done) override
    {
        maybe_delay([=, this] { store_->features().views->use_view(request, done); });
    }

    // A release must not overtake a delayed commit, which would then find no claim.
    void release(StoreKey key) override
    {
        if (late_commits_ == 0) {
            store_->release(std::move(key));
        }
    }

private:
    StoreTables& tables() const { return *store_->features().tables; }

    void maybe_delay(std::function<void()> call)
    {
        if (faults_.should_inject(Faults::Site::commit_is_late)) {
            faults_.later(std::move(call));
        } else {
            call();
        }
    }

    void commit_now(StoreWrite write, Committed done)
    {
        if (faults_.should_inject(Faults::Site::commit_refused)) {
            done({StoreStatus::unavailable, 0});
        } else if (faults_.should_inject(Faults::Site::outcome_unknown)) {
            store_->commit(std::move(write), [](CommitResult) {});
            done({StoreStatus::unknown, 0});
        } else {
            store_->commit(std::move(write), std::move(done));
        }
    }

    Faults& faults_;
    std::size_t late_commits_ = 0;
};

} // namespace

std::unique_ptr<Store> make_faulty(std::unique_ptr<Store> store, Faults& faults)
{
    return std::make_unique<FaultyStore>(std::move(store), faults);
}

} // namespace janus::detail
