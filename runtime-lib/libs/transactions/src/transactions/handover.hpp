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

/// Returns how long a grain waits for the verdict of this attempt.
Duration hold_limit_of(TransactionRequest const& request);
/// Returns whether a provisional grain must end its wait as if that limit had passed.
bool is_contended(GrainContext const& grain);
/// Interprets the reply to a request. `reply` is null after the hold limit.
TransactionVerdict verdict_in(Result<TransactionVerdict> const* reply);

/// A held turn shares this with one of the two tasks below. Each task removes any doubt about the
/// write, sets the verdict, and yields what `CommitQueue::await` expects.
struct Handover {
    StoreWrite write;
    TransactionVerdict verdict;
};

/// Waits for the reply to the request that has the write, at most for `limit`.
PolledTask<CommitResult> await_verdict(GrainContext const& grain,
                                       std::shared_ptr<Handover> handover,
                                       AwaitedReply<TransactionVerdict> reply, Duration limit);
/// Sends the write with its guests to the store, once. A duplicate is blamed on `unique_field`.
PolledTask<CommitResult> commit_group(GrainContext const& grain, std::shared_ptr<Handover> handover,
                                      String unique_field);

} // namespace janus::detail
