#pragma once
// RecoveringStore: the store of a node in a cluster, whose server may be replaced by a standby that
// lacks the last commits. It keeps those, and writes them back before this node writes anything
// else. No grain changes its owner until all members have done so (decision 81). Any thread.

#include <atomic>

#include "seams/lock.hpp"
#include "store/forwarding_store.hpp"
#include "store/recent_writes.hpp"

namespace janus::detail {

class RecoveringStore final : public ForwardingStore {
public:
    struct Recovery {
        bool has_failed = false; // it must be tried again
        bool is_whole = true;    // the rows of this node's grains are as it knows them
        std::size_t restored = 0;
    };
    // Each allows what those before it do.
    enum class Access : std::uint8_t { none, own_rows, all };

    using ForwardingStore::ForwardingStore;
    ~RecoveringStore() override;

    void read(StoreKey key, Loaded done) override;
    void locate(StoreKey key, Loaded done) override;
    void claim(StoreClaim claim, Loaded done) override;
    void commit(StoreWrite write, Committed done) override;
    void release(StoreKey key) override;
    // Writes are kept from now on.
    void stay_on(std::uint64_t timeline) override;

    // Takes all access away, and goes on to that timeline. One at a time.
    void recover(std::uint64_t timeline, std::function<void(Recovery)> done);
    void allow(Access access) noexcept { access_ = access; }
    // See RecentWrites.
    void age();
    // Others may have written its rows since.
    void forget();

private:
    struct Progress;

    bool refuses(Access needed, Loaded const& done) const;
    Loaded with_recording(StoreKey const& key, Loaded done);
    void recover_row(StoreKey const& key, RecentWrites::Row row,
                     std::shared_ptr<Progress> const& progress);

    std::atomic<Access> access_{Access::all};
    std::atomic<bool> is_recording_{false};
    Lock lock_;
    RecentWrites recent_;
};

} // namespace janus::detail
