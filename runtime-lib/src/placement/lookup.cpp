#include "placement/lookup.hpp"

namespace janus::detail {

Lookup::Lookup(RouteContext& context, StoreClaim transfer) : context_(context)
{
    context_.placement.host.store().claim(std::move(transfer), expect_result());
}

Store::Loaded Lookup::expect_result()
{
    pending_ = std::make_shared<PendingResult>();
    context_.runtime.begin_pending();
    return
        [shared = pending_, &cell = context_.cell, &runtime = context_.runtime](LoadResult result) {
            shared->result = std::move(result);
            shared->is_there.store(true, std::memory_order_release);
            wake(cell);
            runtime.end_pending();
        };
}

Lookup::Outcome Lookup::advance()
{
    if (context_.now() < begins_) {
        context_.wake_within(begins_ - context_.now());
        return Outcome::pending;
    }
    if (pending_ != nullptr && !pending_->is_there.load(std::memory_order_acquire)) {
        return Outcome::pending;
    }
    Placement& placement = context_.placement;
    if (pending_ == nullptr || result().status == StoreStatus::conflict ||
        result().status == StoreStatus::unknown) {
        placement.host.store().locate(context_.key(), expect_result());
        return Outcome::pending;
    }
    if (result().status != StoreStatus::done) {
        return Outcome::store_failed;
    }
    // A node with a lease knows all members, because no node can join without its confirmation.
    bool const knows_all = context_.has_lease();
    auto const membership = placement.membership();
    StoreRow const& row = result().row;
    if (membership->is_live(row.owner) && membership->is_active(context_.self) &&
        !context_.runtime.should_inject(PlantedBug::takes_from_living)) {
        // The owner holds this row as the former name of a renamed grain.
        if (row.owner != context_.self &&
            membership->find(row.owner)->revision_of(context_.grain.type().name) == 0) {
            result() = {StoreStatus::elsewhere, {}};
            return Outcome::store_failed;
        }
        return Outcome::found;
    }
    if (!knows_all) {
        context_.wake_within(RouteContext::soon);
        return Outcome::pending;
    }
    // An owner that was never a member is a tool, or a program without --cluster.
    StoreClaim claim{context_.key(), row.owner, row.epoch,
                     placement.choose(context_.grain.type(), row.revision),
                     membership->find(row.owner) == nullptr};
    if (claim.to == 0) {
        return Outcome::no_capable_node;
    }
    placement.host.store().claim(std::move(claim), expect_result());
    return Outcome::pending;
}

} // namespace janus::detail
