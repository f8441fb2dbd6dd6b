#pragma once
// FencedStore is the store of a cluster's member. After a failover it refuses requests until the
// membership knows whether the node may keep its grains, so that nothing which rests on a lost
// commit reaches the new primary (decision 81). Any thread may use it.

#include <atomic>
#include <map>

#include "seams/lock.hpp"
#include "store/forwarding_store.hpp"
#include "store/purging.hpp"

namespace janus::detail {

class FencedStore final : public ForwardingStore, public StoreViews, public StorePurging {
public:
    // What this node alone can tell about a failover.
    enum class Verdict : std::uint8_t { nothing_lost, unknown, may_have_lost };
    // Each level includes the levels before it.
    enum class Access : std::uint8_t { none, own_rows, all };

    using ForwardingStore::ForwardingStore;
    ~FencedStore() override;

    void read(StoreKey key, Loaded done) override;
    void locate(StoreKey key, Loaded done) override;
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

    // See `StoreTimelines::stay_on`. Call it for the first timeline that the node sees.
    void stay_on(std::uint64_t timeline);
    // Blocks all access, lets the earlier requests fail, and then moves on to `timeline`. Call it
    // again if the verdict is unknown, but not before `done` has run.
    void follow_failover(std::uint64_t timeline, std::function<void(Verdict)> done);
    // Call it after each successful heartbeat on the timeline that this store is on.
    void on_heartbeat();
    void allow(Access access) noexcept { access_ = access; }
    // Makes queries and listings fail from the given time on `clock`, because other nodes may then
    // be writing to a new primary. `clock` must outlive this object.
    void trust_server_until(Clock& clock, Duration time_since_boot) noexcept;

    // `ClusterSettings::lossy_timeline` as it was when this node last began to serve.
    std::atomic<std::uint64_t> lossy_timeline{0};

private:
    using Epochs = std::map<StoreKey, std::uint64_t>;

    Loaded recording_owner(StoreKey const& key, Loaded done);
    void forget_row(StoreKey const& key);
    void verify_own_rows(std::function<void(Verdict)> done);
    bool may_be_former_primary() const;
    bool refuses(Access needed, Loaded const& done) const;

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

} // namespace janus::detail
