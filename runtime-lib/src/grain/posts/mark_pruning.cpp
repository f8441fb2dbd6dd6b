#include "grain/posts/mark_pruning.hpp"

#include <list>

#include "grain/posts/post_messages.hpp"
#include "grain/posts/runtime_ask.hpp"

namespace janus::detail {

namespace {

// A few marks cost less than the queries that would remove them.
constexpr std::int64_t max_unpruned_marks = 8;
// This bounds the burst of queries, each of which may activate a sender.
constexpr std::size_t max_queries_per_round = 4'096;
// Every commit encodes all marks, so they must not accumulate. The interval doubles after each
// round that removes nothing.
constexpr Duration min_pruning_interval = milliseconds(100);
constexpr Duration max_pruning_interval = minutes(1);
constexpr Duration outbox_query_timeout = seconds(5);

struct PendingQuery {
    PendingQuery(GrainContext const& grain, PostOrigin const& asked)
        : origin(asked),
          ask(grain, asked.sender,
              OutboxQuery{asked.sender.type, {asked.receiver_type, id_of(grain).key}},
              outbox_query_timeout)
    {}

    PostOrigin origin;
    RuntimeAsk<OutboxReport> ask;
};

// Returns whether the mark was removed. A post that was handled after the report was made has
// raised the mark to at least `oldest`, so a late report removes nothing that is still needed.
bool try_to_prune(GrainContext const& grain, PostState& state, PendingQuery const& query)
{
    Result<OutboxReport> const report = query.ask.result();
    if (report.is_error() || (state.stored().marks.at(query.origin).number >= report->oldest &&
                              !grain.runtime().should_inject(PlantedBug::prunes_needed_mark))) {
        return false;
    }
    state.prune_mark(query.origin, report->clock);
    return true;
}

// Queries the senders whose marks are at most `idle_up_to`. Returns whether a mark was removed.
PolledTask<bool> prune_once(GrainContext const& grain, PostState& state, PostNumber idle_up_to)
{
    std::list<PendingQuery> queries;
    for (auto const& [origin, mark] : state.stored().marks) {
        if (mark.number <= idle_up_to && queries.size() < max_queries_per_round) {
            queries.emplace_back(grain, origin);
        }
    }
    bool has_pruned = false;
    for (; !queries.empty(); queries.pop_front()) {
        co_await until([&] { return queries.front().ask.is_done(); });
        has_pruned |= try_to_prune(grain, state, queries.front());
    }
    co_return has_pruned;
}

} // namespace

bool needs_pruning(PostState const& state)
{
    return state.stored().marks.len() > max_unpruned_marks;
}

PolledTask<> prune_marks(GrainContext const& grain, PostState& state)
{
    // The marks that an activation finds are queried at once, because it may not last for long.
    if (needs_pruning(state)) {
        PolledTask<bool> round = prune_once(grain, state, state.stored().clock);
        co_await round;
    }
    for (Duration interval = min_pruning_interval;;) {
        co_await until([&] { return needs_pruning(state); });
        // A mark above this number has been raised during the pause, so its sender is still active.
        PostNumber const idle_up_to = state.stored().clock;
        Countdown const pause(grain, interval);
        co_await until([&] { return pause.has_ended(); });
        PolledTask<bool> round = prune_once(grain, state, idle_up_to);
        bool const has_pruned = co_await round;
        interval = has_pruned ? min_pruning_interval : std::min(interval * 2, max_pruning_interval);
    }
}

} // namespace janus::detail
