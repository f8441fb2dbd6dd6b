#include "store/faulty_store.hpp"

#include <utility>

#include "store/forwarding_store.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

namespace {

class FaultyStore final : public ForwardingStore, public StoreViews {
public:
    FaultyStore(std::unique_ptr<Store> store, Faults& faults)
        : ForwardingStore(std::move(store)), faults_(faults)
    {}

    StoreFeatures features() override
    {
        StoreFeatures offered = store_->features();
        offered.views = offered.views != nullptr ? this : nullptr;
        return offered;
    }

    void load(StoreKey key, Loaded done) override
    {
        maybe_delay([=, this] { store_->load(key, done); });
    }

    // The result is delayed rather than the request, so that it may be stale when it arrives.
    void locate(StoreKey key, Loaded done) override
    {
        store_->locate(std::move(key),
                       [=, this](LoadResult found) { maybe_delay([=] { done(found); }); });
    }

    void claim(StoreClaim claim, Loaded done) override
    {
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
    void maybe_delay(std::function<void()> call)
    {
        faults_.should_inject(Faults::Site::commit_is_late) ? faults_.later(std::move(call))
                                                            : call();
    }

    void commit_now(StoreWrite write, Committed done)
    {
        if (faults_.should_inject(Faults::Site::commit_refused)) {
            done({StoreStatus::unavailable, 0});
            return;
        }
        if (faults_.should_inject(Faults::Site::outcome_unknown)) {
            store_->commit(std::move(write), [](CommitResult) {});
            done({StoreStatus::unknown, 0});
            return;
        }
        store_->commit(std::move(write), std::move(done));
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
