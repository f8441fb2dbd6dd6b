#pragma once
// The stores that wrap another store: one fences a cluster's member after a failover, and one
// injects faults into a simulation.

#include <atomic>
#include <map>
#include <memory>

#include <janus/seams.hpp>
#include <janus/store.hpp>

#include "seams/lock.hpp"
#include "store/member_table.hpp"
#include "store/purging.hpp"

namespace janus::detail {

/// ForwardingStore passes every call to another store. A decorator overrides the calls that it
/// changes.
class ForwardingStore : public Store {
public:
    explicit ForwardingStore(std::unique_ptr<Store> store) : store_(std::move(store)) {}

    void read(StoreRead request, Loaded done) override { store_->read(request, done); }
    void locate(StoreRead request, Loaded done) override { store_->locate(request, done); }
    void claim(StoreClaim claim, Loaded done) override { store_->claim(claim, done); }
    void load(StoreRead request, Loaded done) override { store_->load(request, done); }
    void commit(StoreWrite write, Committed done) override { store_->commit(write, done); }
    void release(StoreKey key) override { store_->release(key); }
    void list(StoreKey from, std::size_t limit, Listed done) override
    {
        store_->list(from, limit, done);
    }
    void due(std::int64_t from, std::int64_t until, std::size_t limit, Listed done) override
    {
        store_->due(from, until, limit, done);
    }
    void due_in_shard(std::size_t shard, std::int64_t from, std::int64_t until, std::size_t limit,
                      Listed done) override
    {
        // A decorator that changes `due` needs nothing more for a store without shards.
        if (shard_count() == 1) {
            return due(from, until, limit, done);
        }
        store_->due_in_shard(shard, from, until, limit, done);
    }
    void probe(std::size_t shard, Listed done) override { store_->probe(shard, done); }
    void prove(StoreKey key, Committed done) override { store_->prove(key, done); }
    std::uint64_t interruptions(std::size_t shard) override { return store_->interruptions(shard); }
    void flush(Listed done) override { store_->flush(done); }
    std::size_t shard_count() const override { return store_->shard_count(); }
    bool has_one_database() const override { return store_->has_one_database(); }
    bool is_shared() const override { return store_->is_shared(); }
    std::uint64_t owner() const override { return store_->owner(); }
    void renew_owner() override { store_->renew_owner(); }
    void watch_clock(NodeClock& clock) override { store_->watch_clock(clock); }
    StoreFeatures features() override { return store_->features(); }
    std::unique_ptr<MemberTable> open_members() override { return store_->open_members(); }

protected:
    std::unique_ptr<Store> store_;
};

/// FencedStore is the store of a cluster's member. After a failover it refuses requests until the
/// membership knows whether the node may keep its grains, so that nothing which rests on a lost
/// commit reaches the new primary (decision 81). Any thread may use it.
class FencedStore final : public ForwardingStore, public StoreViews, public StorePurging {
public:
    /// What this node alone can tell about a failover.
    enum class Verdict : std::uint8_t { nothing_lost, unknown, may_have_lost };
    /// Each level includes the levels before it.
    enum class Access : std::uint8_t { none, own_rows, all };

    using ForwardingStore::ForwardingStore;
    ~FencedStore() override;

    void read(StoreRead request, Loaded done) override;
    void locate(StoreRead request, Loaded done) override;
    void claim(StoreClaim claim, Loaded done) override;
    void commit(StoreWrite write, Committed done) override;
    void release(StoreKey key) override;
    void list(StoreKey from, std::size_t limit, Listed done) override;
    StoreFeatures features() override;
    void use_view(ViewRequest const& request, ViewUsed done) override;
    void list_candidates(CandidateQuery query, CandidatesListed done) override;
    void edit(RowEdit change, Committed done) override;
    Timestamp deleted_logical_time() const override
    {
        return store_->features().purging->deleted_logical_time();
    }

    /// See `StoreTimelines::stay_on`. Call it for the first timeline that the node sees.
    void stay_on(std::uint64_t timeline);
    /// Blocks all access, lets the earlier requests fail, and then moves on to `timeline`. Call it
    /// again if the verdict is unknown, but not before `done` has run.
    void follow_failover(std::uint64_t timeline, std::function<void(Verdict)> done);
    /// Forgets the claims that a standby must have by now. Call it after each successful heartbeat
    /// on the timeline that this store is on.
    void on_heartbeat();
    /// Sets which requests pass. The others fail with a transient failure.
    void allow(Access access) noexcept { access_ = access; }
    /// Makes queries and listings fail from the given time on `clock`, because other nodes may then
    /// be writing to a new primary. `clock` must outlive this object.
    void trust_server_until(Clock& clock, Duration time_since_boot) noexcept;

    /// `ClusterSettings::lossy_timeline` as it was when this node last began to serve.
    std::atomic<std::uint64_t> lossy_timeline{0};

private:
    using Epochs = std::map<StoreKey, std::uint64_t>;

    Loaded recording_owner(StoreKey const& key, Loaded done);
    void forget_row(StoreKey const& key);
    void verify_own_rows(std::function<void(Verdict)> done);
    bool may_be_former_primary() const;
    bool try_refuse(Access needed, Loaded const& done) const;

    std::atomic<Access> access_{Access::all};
    std::atomic<int> unqueued_commits_{0}; // may have passed `access_`, but are in no queue yet
    std::atomic<std::uint64_t> failovers_{0};
    std::atomic<Clock*> clock_{nullptr}; // null until `trust_server_until` is called
    std::atomic<std::int64_t> trusted_until_ns_{0};
    Lock lock_;
    // The rows that were found to be this node's own since the last heartbeat, and before that one.
    Epochs own_rows_;
    Epochs earlier_own_rows_;
};

/// Wraps a store for simulations, and injects the faults that real stores have. A request may be
/// delayed or refused, or its outcome may be reported as unknown.
std::unique_ptr<Store> make_faulty(std::unique_ptr<Store> store, Faults& faults);

} // namespace janus::detail
