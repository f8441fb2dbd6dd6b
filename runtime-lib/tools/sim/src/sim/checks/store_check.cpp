#include "sim/checks/store_check.hpp"

#include "activation/types/schemas.hpp"
#include "quarantine/attempt_ledger.hpp"

namespace janus::detail {

// An asynchronous failover may lose any write, so no member may write on both sides of it.
void StoreCheck::on_write(ModelServer const& server, StoreWrite const& write, NodeId writer,
                          Replication replication)
{
    LastWrite const last = std::exchange(last_writes_[write.key],
                                         {write.expect_etag + 1, write.epoch, server.timeline});
    bool const is_synchronous = replication == Replication::synchronous;
    if (!is_synchronous && server.table.membership.is_active(writer) &&
        timelines_.try_emplace(writer, server.timeline).first->second != server.timeline) {
        violated_("a member has kept its grains across an asynchronous failover");
    }
    if (last.timeline != server.timeline && !is_synchronous) {
        return;
    }
    if (write.epoch < last.epoch) {
        violated_("the epoch of a row has decreased");
    }
    if (write.expect_etag < last.etag) {
        violated_("an acknowledged write is overwritten");
    }
}

void StoreCheck::on_claim(ModelServer const& server, StoreClaim const& claim, NodeId claimant) const
{
    if (claim.key.type == session_row_type) {
        return; // any member can be a primary, and a grain's host takes the session from it
    }
    if (claim.key == ledger_key()) {
        return; // any member may write it
    }
    auto const can_host = [&](NodeId node) {
        return server.table.membership.find(node)->revision_of(claim.key.type) != 0;
    };
    if (server.table.membership.is_live(claim.to) && !can_host(claim.to)) {
        violated_("a grain is given to a node that lacks what it requires");
    }
    if (claim.from != claimant && server.table.membership.is_live(claim.from) &&
        can_host(claim.from)) {
        violated_("a grain is taken from a member");
    }
}

// The etag and the epoch start again.
void StoreCheck::on_removal(StoreKey const& key, StoreRow const& row)
{
    if (!row.has_fields() && row.next_reminder.is_set()) {
        violated_("a row with pending work is deleted");
    }
    last_writes_.erase(key);
}

void StoreCheck::on_view_replaced(MembershipView const& before, MembershipView const& after) const
{
    if (!after.follows(before)) {
        violated_("a member has returned to an earlier status");
    }
}

} // namespace janus::detail
