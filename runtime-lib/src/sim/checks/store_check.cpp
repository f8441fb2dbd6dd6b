#include "sim/checks/store_check.hpp"

#include "activation/types/schemas.hpp"
#include "quarantine/attempt_ledger.hpp"

namespace janus::detail {

// An asynchronous failover may lose a write only if its writer is no longer a member, because a
// live member writes back what the standby lacks.
void StoreCheck::on_write(ModelServer const& server, StoreWrite const& write, NodeId writer,
                          Replication replication)
{
    LastWrite const last =
        std::exchange(last_writes_[write.key], {write.expect_etag + 1, write.epoch, writer,
                                                server.timeline, write.write_id});
    bool const cannot_be_lost =
        last.timeline == server.timeline || replication == Replication::synchronous;
    if (cannot_be_lost && write.epoch < last.epoch) {
        violated_("the epoch of a row has decreased");
    }
    // A writer that has never learned the outcome of a lost write sends that write again.
    bool const is_repeated = !cannot_be_lost && write.write_id == last.write_id;
    if (write.expect_etag < last.etag && !is_repeated &&
        (cannot_be_lost || server.table.membership.is_live(last.writer))) {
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
