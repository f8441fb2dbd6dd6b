#pragma once
// RecoveringStore protects a cluster against a failover to a standby that lacks the last commits.
// It remembers this node's recent commits, and writes them back before the node writes anything
// else. No grain changes its owner until all members have done so (decision 81). Any thread may use
// it.

#include <atomic>

#include "seams/lock.hpp"
#include "store/forwarding_store.hpp"
#include "store/purge_period.hpp"
#include "store/purging.hpp"
#include "store/recent_writes.hpp"

namespace janus::detail {

class RecoveringStore final : public ForwardingStore,
                              public StoreViews,
                              public StoreTimelines,
                              public StorePurging {
public:
    struct Recovery {
        bool has_failed = false; // the recovery must be retried
        bool is_whole = true;    // the rows of this node's grains match what the node remembers
        std::size_t restored = 0;
    };
    // Each level includes the levels before it.
    enum class Access : std::uint8_t { none, own_rows, all };

    // `period` must outlive the store. It may be null if no row is ever purged.
    explicit RecoveringStore(std::unique_ptr<Store> store, PurgePeriod* period = nullptr)
        : ForwardingStore(std::move(store)), period_(period)
    {}
    ~RecoveringStore() override;

    void read(StoreKey key, Loaded done) override;
    void locate(StoreKey key, Loaded done) override;
    void claim(StoreClaim claim, Loaded done) override;
    void commit(StoreWrite write, Committed done) override;
    void release(StoreKey key) override;
    void list(StoreKey from, std::size_t limit, Listed done) override;
    StoreFeatures features() override;
    // Fails until all members have written back, because the rows may lack commits until then.
    void use_view(ViewRequest const& request, ViewUsed done) override;
    void list_candidates(CandidateQuery query, CandidatesListed done) override;
    // Fails until all members have written back.
    void edit(RowEdit change, Committed done) override;
    Timestamp deleted_logical_time() const override
    {
        return store_->features().purging->deleted_logical_time();
    }
    // Also starts to remember writes, unless the timeline is 0, because such a store has no
    // standby.
    void stay_on(std::uint64_t timeline) override;

    // Blocks all access, switches to `timeline` and writes back what the server lacks. Only one
    // recovery may run at a time.
    void recover(std::uint64_t timeline, std::function<void(Recovery)> done);
    void allow(Access access) noexcept { access_ = access; }
    // Makes queries and listings fail from the given time on `clock`, because other nodes may then
    // be writing to a new primary. `clock` must outlive this object.
    void trust_server_until(Clock& clock, Duration time_since_boot) noexcept;
    // See `PurgePeriod::note_standby`.
    void note_standby();
    /// Returns true if this node would have to write the row back after a failover.
    bool protects(std::string_view type, std::string const& key);
    // See `RecentWrites::age`.
    void age();
    // Forgets all remembered writes, because other nodes may have written those rows since.
    void forget();

private:
    struct Progress;

    void pass_on_timeline(std::uint64_t timeline);
    bool may_be_former_primary() const;
    bool refuses(Access needed, Loaded const& done) const;
    Loaded with_recording(StoreKey const& key, Loaded done);
    bool is_old_remains(StoreRow const& row, RowTime time) const;
    bool is_deletion_lost(RecentWrites::Row const& known, StoreRow const& found) const;
    void recover_row(StoreKey const& key, RecentWrites::Row row,
                     std::shared_ptr<Progress> const& progress);

    PurgePeriod* const period_;
    std::atomic<Access> access_{Access::all};
    std::atomic<bool> is_recording_{false};
    std::atomic<std::uint64_t> recoveries_{0}; // how many have begun
    std::atomic<Clock*> clock_{nullptr};       // null until `trust_server_until` is called
    std::atomic<std::int64_t> trusted_until_ns_{0};
    Lock lock_;
    RecentWrites recent_;
};

} // namespace janus::detail
