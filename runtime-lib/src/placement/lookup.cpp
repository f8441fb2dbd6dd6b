#include "placement/lookup.hpp"

namespace janus::detail {

Lookup::Lookup(RouteContext& context, StoreClaim gift) : context_(context)
{
    context_.placement.host.store().claim(std::move(gift), expect_answer());
}

Store::Loaded Lookup::expect_answer()
{
    answer_ = std::make_shared<Answer>();
    context_.runtime.begin_pending();
    return
        [answer = answer_, &cell = context_.cell, &runtime = context_.runtime](LoadResult result) {
            answer->result = std::move(result);
            answer->is_there.store(true, std::memory_order_release);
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
    if (answer_ != nullptr && !answer_->is_there.load(std::memory_order_acquire)) {
        return Outcome::pending;
    }
    Placement& placement = context_.placement;
    if (answer_ == nullptr || result().status == StoreStatus::conflict ||
        result().status == StoreStatus::unknown) {
        placement.host.store().locate(context_.key(), expect_answer());
        return Outcome::pending;
    }
    if (result().status != StoreStatus::done) {
        return Outcome::store_failed;
    }
    // Nobody becomes a member whom a node with a lease has not confirmed: so it knows them all.
    bool const knows_all = context_.has_lease();
    auto const roster = placement.roster();
    StoreRow const& row = result().row;
    if (roster->is_live(row.owner) && roster->is_active(context_.self) &&
        !context_.runtime.strikes(Faults::Site::bug_takes_from_living)) {
        // It has the row as that of an older name.
        if (row.owner != context_.self &&
            roster->find(row.owner)->revision_of(context_.grain.type().name) == 0) {
            result() = {StoreStatus::elsewhere, {}};
            return Outcome::store_failed;
        }
        return Outcome::found;
    }
    if (!knows_all) {
        context_.wake_within(RouteContext::soon);
        return Outcome::pending;
    }
    // An owner that never was a member is a tool, or a program without --cluster.
    StoreClaim claim{context_.key(), row.owner, row.epoch,
                     placement.choose(context_.grain.type(), row.revision),
                     roster->find(row.owner) == nullptr};
    if (claim.to == 0) {
        return Outcome::no_capable_node;
    }
    placement.host.store().claim(std::move(claim), expect_answer());
    return Outcome::pending;
}

} // namespace janus::detail
