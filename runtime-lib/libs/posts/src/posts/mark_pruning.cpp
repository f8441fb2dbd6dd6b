#include "posts/mark_pruning.hpp"

#include <list>
#include <vector>

#include "activation/grain_host.hpp"
#include "commit/grain_bugs.hpp"
#include "delivery/stored_posts.hpp"
#include "posts/post_messages.hpp"
#include "posts/runtime_ask.hpp"
#include "seams/backoff.hpp"
#include "store/grain_thresholds.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// Every commit encodes all marks, so they must not accumulate. The interval doubles after each
// round that removes nothing.
constexpr Duration min_pruning_interval = milliseconds(100);
constexpr Duration max_pruning_interval = minutes(1);
constexpr Duration outbox_query_timeout = seconds(5);

struct PendingQuery {
    PendingQuery(GrainContext const& grain, GrainId const& asked, PostNumber its_mark)
        : sender(asked), mark(its_mark),
          ask(grain, asked, OutboxQuery{id_of(grain)}, outbox_query_timeout)
    {}

    GrainId sender;
    PostNumber mark; // the value before the query
    RuntimeAsk<OutboxReport> ask;
};

// The row decides if the sender is inactive, or if its clock has started again after a deletion.
PolledTask<Option<OutboxReport>> await_report(GrainContext const& grain, PendingQuery const& query)
{
    Result<OutboxReport> const reply = query.ask.result();
    if (reply.is_ok() && reply->clock >= query.mark) {
        co_return OutboxReport{
            reply->oldest, floor_after_report(grain.runtime().get<PurgePeriod>(), reply->clock)};
    }
    if (!reply.is_ok() && which(reply.error()) != AskError::Case::ActorDead) {
        co_return none;
    }
    auto checking = check_sender_row(grain.host(), {query.sender, id_of(grain), query.mark},
                                     [&cell = grain.cell()] { wake(cell); });
    Option<PostNumber> const floor = co_await checking;
    if (floor.is_none()) {
        co_return none;
    }
    co_return OutboxReport{successor_of(query.mark), *floor};
}

// Returns whether the mark was removed. A post that was handled after the report was made has
// raised the mark to at least `oldest`, so a late report removes nothing that is still needed.
bool try_to_prune(GrainContext const& grain, PostState& state, GrainId const& sender,
                  OutboxReport const& report)
{
    Option<PostMark> const mark = state.stored().marks.get(sender);
    if (mark.is_none() || (mark->number >= report.oldest &&
                           !grain.runtime().should_inject(bugs::prunes_needed_mark))) {
        return false;
    }
    state.prune_mark(sender, report.clock);
    return true;
}

// Removes the marks up to `max_mark` whose senders have reported. Returns whether there were any. A
// report cannot be outdated, because raising a mark discards its AwaitedReport.
bool prune_reported(GrainContext const& grain, PostState& state, PostNumber max_mark)
{
    std::vector<GrainId> settled;
    PostNumber floor = {};
    for (auto const& [sender, mark] : state.stored().marks) {
        Option<PostNumber> clock = mark.report.clock();
        if (clock.is_none() && grain.runtime().should_inject(bugs::prunes_needed_mark)) {
            clock = mark.number;
        }
        if (clock.is_some() && mark.number <= max_mark) {
            settled.push_back(sender);
            floor = std::max(floor, *clock);
        }
    }
    for (GrainId const& sender : settled) {
        state.prune_mark(sender, floor_after_report(grain.runtime().get<PurgePeriod>(), floor));
    }
    return !settled.empty();
}

// Prunes the marks up to `idle_up_to`, and queries the senders from which no report will come.
// Returns whether a mark was removed.
PolledTask<bool> prune_once(GrainContext const& grain, PostState& state, PostNumber idle_up_to)
{
    bool has_pruned = prune_reported(grain, state, idle_up_to);
    std::list<PendingQuery> queries;
    for (auto const& [sender, mark] : state.stored().marks) {
        if (mark.number <= idle_up_to && !mark.report.is_pending() &&
            queries.size() < GrainThresholds::max_outbox_queries()) {
            queries.emplace_back(grain, sender, mark.number);
        }
    }
    Countdown const timeout(grain.cell(), outbox_query_timeout);
    for (; !queries.empty(); queries.pop_front()) {
        co_await until([&] { return queries.front().ask.has_reply(); }, timeout);
        PolledTask<Option<OutboxReport>> waiting = await_report(grain, queries.front());
        Option<OutboxReport> const report = co_await waiting;
        has_pruned |=
            report.is_some() && try_to_prune(grain, state, queries.front().sender, *report);
    }
    co_return has_pruned;
}

PolledTask<> prune_in_rounds(GrainContext const& grain, PostState& state, bool begins_at_once)
{
    if (begins_at_once) {
        PolledTask<bool> round = prune_once(grain, state, state.stored().clock);
        co_await round;
    }
    for (Duration interval = min_pruning_interval; needs_pruning(state);) {
        // A mark above this number has been raised during the pause, so its sender is still active.
        PostNumber const idle_up_to = state.stored().clock;
        Countdown const pause(grain.cell(), interval);
        co_await until_end_of(pause);
        if (!needs_pruning(state)) {
            break;
        }
        PolledTask<bool> round = prune_once(grain, state, idle_up_to);
        bool const has_pruned = co_await round;
        state.is_pruning_requested = false;
        interval = has_pruned ? min_pruning_interval
                              : exponential_delay(interval, max_pruning_interval, 1);
    }
}

} // namespace

// The marks that an activation finds are queried at once, because it may not last for long.
void MarkPruning::poll()
{
    if (!rounds_ && needs_pruning(state_)) {
        rounds_ = prune_in_rounds(grain_, state_, !was_polled_);
    }
    was_polled_ = true;
    if (rounds_ && rounds_->poll()) {
        rounds_.reset();
    }
}

void MarkPruning::prune_with_write()
{
    if (state_.is_changed() &&
        state_.stored().marks.len() <= GrainThresholds::max_marks_pruned_with_write.as_signed()) {
        prune_reported(grain_, state_, PostNumber::max);
    }
}

bool needs_pruning(PostState const& state)
{
    return state.is_pruning_requested ||
           state.stored().marks.len() > GrainThresholds::max_unpruned_marks.as_signed();
}

} // namespace janus::detail
