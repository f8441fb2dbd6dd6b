#pragma once
// What happens to the write of a held grain: it travels with the request or goes to the store, and
// the grain then learns whether it was stored. The tasks here refer to no incarnation, because the
// grain's CommitQueue completes them even if the incarnation ends.

#include <memory>
#include <vector>

#include "commit/grain_context.hpp"
#include "observe/metric_family.hpp"
#include "task/polled_task.hpp"
#include "transactions/transaction_messages.hpp"

namespace janus::detail {

/// Each node has one in a slot. Any thread may use it.
struct TransactionMetrics {
    explicit TransactionMetrics(MetricFamily::Registry& registry);

    CounterMetric<1> attempts; ///< by outcome
    CounterMetric<1> events;   ///< by event
    GaugeMetric<0> held_grains;
};

HandedWrite to_handed_write(GrainContext const& grain, StoreWrite const& write);
/// Returns null if there are no writes.
std::shared_ptr<std::vector<GuestWrite>> to_guests(List<HandedWrite> const& writes);

/// What a held grain has heard of its transaction.
struct HeardVerdict {
    TransactionVerdict verdict;
    /// The grain's write may have been stored, or may still be. `verdict` applies if it is not.
    bool is_in_doubt = false;
};

/// Returns how long a grain waits for the verdict of this attempt.
Duration hold_limit_of(TransactionRequest const& request);
/// Interprets the reply to a request. `reply` is null after the hold limit.
HeardVerdict interpret_reply(Result<TransactionVerdict> const* reply);
/// Waits for the reply, at most for `limit`.
PolledTask<HeardVerdict> await_verdict(GrainContext const& grain,
                                       AwaitedReply<TransactionVerdict> reply, Duration limit);
/// Sends the write with its guests to the store, once. A duplicate is blamed on `unique_field`.
PolledTask<HeardVerdict> commit_group(GrainContext const& grain, StoreWrite write,
                                      std::shared_ptr<std::vector<GuestWrite>> guests,
                                      String unique_field);

/// Runs `attempt`, and removes any doubt about `write`. It then sets
/// `verdict`, and yields what `CommitQueue::await` expects.
PolledTask<CommitResult> resolve_write(GrainContext const& grain, StoreWrite write,
                                       PolledTask<HeardVerdict> attempt,
                                       std::shared_ptr<TransactionVerdict> verdict);

} // namespace janus::detail
