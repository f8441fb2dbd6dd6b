// A round posts one call to the cell of every grain, and the stopping thread waits until all those
// calls have been released. Each public function runs one or more rounds.

#include "activation/shutdown.hpp"

#include <algorithm>
#include <atomic>
#include <memory>

#include <fmt/format.h>

#include <janus/detail/grain/grain_traits.hpp>
#include <janus/mailbox.hpp>

#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "actor/cancellation.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "store/grain_thresholds.hpp"

namespace janus::detail {

namespace {

// This limits the length of a chain of hooks that activate each other, and ends any cycle.
constexpr int max_rounds = 8;
// The last round gets this time even when `--shutdown` is used up, so that one stuck grain does
// not cost the others their last commit.
constexpr Duration last_round_time = seconds(1);
// How long shutdown waits for messages from other nodes. They arrive within this time, unless a
// node or the store has failed.
constexpr int max_pauses = 1'000; // of one millisecond each
// Nothing notifies the stopping thread when an outage of the store begins or ends.
constexpr Duration outage_check_interval = milliseconds(50);
// The pause between two searches for grains with unsaved changes.
constexpr std::int64_t search_interval_ms = 5;

struct RoundResult {
    std::atomic<bool> is_over{false};
    std::atomic<bool> has_deactivated{false};
    std::atomic<bool> expects_messages{false}; // other nodes may still send some
    std::atomic<bool> has_unsaved{false};
    std::atomic<std::int64_t> resumed{0}; // grains that have hibernated and are still active
};

// The calls to all cells share a Round, which is over when the last of them has released it.
struct Round {
    Round(Runtime& its_runtime, Duration its_deadline)
        : runtime(its_runtime), deadline(its_deadline)
    {}
    ~Round()
    {
        result->is_over = true;
        runtime.nudge();
    }

    Runtime& runtime;
    Duration const deadline;
    std::shared_ptr<RoundResult> const result = std::make_shared<RoundResult>();
};

void deactivate_in_round(std::shared_ptr<Round> const& round, Cell& cell)
{
    GrainActivation& grain = activation_of(cell);
    if (grain.is_active() && grain.incarnation().begin_shutdown()) {
        round->result->has_deactivated = true;
        if (!has_stop_deadline(&cell)) {
            begin_stop_grace(cell, round->deadline.millis());
        }
        grain.notify_when_inactive(address_of(cell), make_call([round](Cell&) {}));
    } else if (!grain.is_active() && has_message(cell)) {
        // The grain belongs to this round. If it lives on another node, its messages go there.
        auto const again = [round](Cell& same) { deactivate_in_round(round, same); };
        grain.notify_when_active(address_of(cell), make_call(again));
    } else if (grain.route() != nullptr && grain.route()->expects_messages()) {
        round->result->expects_messages = true;
    }
}

// The call also wakes an idle grain, which then commits.
void find_unsaved_in_round(std::shared_ptr<Round> const& round, Cell& cell)
{
    GrainActivation& grain = activation_of(cell);
    if (grain.type().persist == Persist::interval && grain.phase() == Phase::running &&
        !grain.incarnation().committer().commits_every_turn()) {
        round->result->has_unsaved = true;
    }
}

void post_to_all_cells(GrainHost& host, std::shared_ptr<Round> const& round, auto work)
{
    auto const call = make_call([round, work](Cell& cell) { work(round, cell); });
    host.for_each_cell([&](Cell& cell) { post_call(address_of(cell), call); });
}

Duration time_since_start(Runtime& runtime)
{
    return milliseconds(runtime.elapsed_milliseconds());
}

void pause_briefly(Runtime& runtime)
{
    runtime.block_until([] { return false; }, runtime.elapsed_milliseconds() + 1);
}

struct ShutdownTimes {
    Duration deadline;   // moves while grains wait for the store
    Duration give_up_at; // ends the wait for the store
};

// Waits until the round is over and no grain waits for the store, or until the deadline. A commit
// that is merely in flight counts too, because a frozen server fails no request for ten seconds,
// and a locked row fails none at all.
void await_round(GrainHost& host, RoundResult const& result, ShutdownTimes& times)
{
    Runtime& runtime = host.runtime();
    for (;;) {
        Duration const now = time_since_start(runtime);
        bool const is_store_away = host.outage().has_retries();
        bool const is_over = result.is_over; // first, because its last commits precede it
        bool const waits_for_store = is_store_away || host.committing_grains != 0;
        Duration const extended =
            std::min(now + milliseconds(runtime.shutdown_milliseconds()), times.give_up_at);
        if (waits_for_store) {
            times.deadline = is_store_away ? extended : std::max(times.deadline, extended);
        }
        if (now >= times.deadline || (is_over && !waits_for_store)) {
            return;
        }
        Duration const pause = is_over && !is_store_away ? milliseconds(1) : outage_check_interval;
        runtime.block_until([&] { return result.is_over != is_over; },
                            std::min(now + pause, times.deadline).millis());
    }
}

// An inactive grain needs a turn only for its route, because other nodes may still send to it.
std::vector<std::uint32_t> grains_to_resume(GrainHost& host)
{
    std::vector<std::uint32_t> found;
    for_each_grain(host, [&](NameRecord const& name) {
        if (name.state_as<Hibernation>() != nullptr ||
            (name.idle_grain() != nullptr && name.idle_grain()->route)) {
            found.push_back(name.generation);
        }
    });
    return found;
}

std::shared_ptr<RoundResult const> run_round(GrainHost& host, ShutdownTimes& times)
{
    Runtime& runtime = host.runtime();
    auto round = std::make_shared<Round>(runtime, times.deadline);
    auto const result = round->result;
    // They are listed first, so that a grain which resumes in between is not missed.
    std::vector<std::uint32_t> const hibernating = grains_to_resume(host);
    post_to_all_cells(host, round, &deactivate_in_round);
    auto const count_out = make_call([result](Cell&) { --result->resumed; });
    for (std::uint32_t const generation : hibernating) {
        while (result->resumed >= GrainThresholds::max_resumed_at_shutdown.as_signed()) {
            if (time_since_start(runtime) >= times.deadline) {
                return result;
            }
            pause_briefly(runtime);
        }
        ++result->resumed;
        post_call(host.find(generation, /*for_message=*/false),
                  make_call([round, count_out](Cell& cell) {
                      deactivate_in_round(round, cell);
                      activation_of(cell).notify_when_inactive(address_of(cell), count_out);
                  }));
    }
    round.reset();
    await_round(host, *result, times);
    return result;
}

// Counts the sends and the unabandoned asks in a mailbox. Call it after the threads have stopped.
std::size_t count_messages(Cell& cell)
{
    cell.in_place = nullptr; // the cell may still be linked in a run queue
    absorb(cell);
    std::size_t count = 0;
    for (Envelope const* envelope = cell.queue; envelope != nullptr; envelope = envelope->next) {
        ReplySlot const* const slot = request_slot(envelope->slot);
        count += slot == nullptr || !slot->is_abandoned() ? 1 : 0;
    }
    return count;
}

} // namespace

void save_lazy_grains(GrainHost& host, Duration timeout)
{
    if (std::ranges::count(program_grain_types(), Persist::interval, &GrainType::persist) == 0) {
        return;
    }
    host.commits_every_turn = true;
    Runtime& runtime = host.runtime();
    std::int64_t const deadline = runtime.elapsed_milliseconds() + timeout.millis();
    while (runtime.elapsed_milliseconds() < deadline) {
        auto round = std::make_shared<Round>(runtime, milliseconds(deadline));
        auto const result = round->result;
        post_to_all_cells(host, round, &find_unsaved_in_round);
        round.reset();
        if (!runtime.block_until([&] { return result->is_over.load(); }, deadline) ||
            !result->has_unsaved) {
            return;
        }
        runtime.block_until([] { return false; },
                            runtime.elapsed_milliseconds() + search_interval_ms);
    }
}

void deactivate_grains(std::span<GrainHost* const> hosts, Duration give_up_at)
{
    Runtime& runtime = hosts.front()->runtime();
    Duration const now = time_since_start(runtime);
    ShutdownTimes times{std::min(now + milliseconds(runtime.shutdown_milliseconds()),
                                 std::max(give_up_at - last_round_time, now + last_round_time)),
                        give_up_at};
    for (GrainHost* const host : hosts) {
        host->begin_stopping();
    }
    int rounds = 0;
    int pauses = 0;
    while (rounds < max_rounds && pauses < max_pauses &&
           time_since_start(runtime) < times.deadline) {
        bool has_deactivated = false;
        bool expects_messages = false;
        for (GrainHost* const host : hosts) {
            auto const result = run_round(*host, times);
            has_deactivated |= result->has_deactivated;
            // In a cluster, pending work includes the messages on their way to another node.
            expects_messages |= result->expects_messages ||
                                (host->routes != nullptr && host->runtime().pending() != 0);
        }
        if (has_deactivated) {
            ++rounds;
        } else if (expects_messages) {
            ++pauses;
            pause_briefly(runtime);
        } else {
            return;
        }
    }
}

void close_grains(GrainHost& host)
{
    host.refuse_activations();
    Duration const deadline = time_since_start(host.runtime()) + last_round_time;
    ShutdownTimes times{deadline, deadline};
    run_round(host, times);
}

bool abandon_unstored_work(GrainHost& host)
{
    if (host.runtime().has_lost_threads()) {
        return false; // those threads may still be running grains
    }
    std::vector<Cell*> cells;
    host.for_each_cell([&](Cell& cell) { cells.push_back(&cell); });
    bool const has_retries = host.outage().has_retries();
    bool is_store_away = has_retries || host.outage().is_silent;
    std::size_t grains = 0;
    std::size_t messages = 0;
    std::string example;
    for (Cell* const cell : cells) {
        GrainActivation& grain = activation_of(*cell);
        CommitQueue* const commits = grain.commits();
        bool const is_retrying = commits != nullptr && commits->is_retrying();
        // The node has left by now, so a grain in a long handler has no lease either.
        bool const is_unstored =
            is_retrying || (grain.is_active() && grain.incarnation().is_waiting_for_lease() &&
                            !grain.incarnation().committer().is_atomic());
        std::size_t const waiting = is_unstored || has_retries ? count_messages(*cell) : 0;
        if (example.empty() && (is_unstored || waiting != 0)) {
            example = grain.text();
        }
        grains += is_unstored ? 1 : 0;
        messages += waiting;
        if (is_retrying) {
            is_store_away = true; // A frozen server's writes fail only when the store is closed.
            commits->stop_retrying(AskError{AskError::StorageFailed{.maybe_committed = true}});
        }
    }
    if (!example.empty()) {
        host.runtime().log().write(
            LogLevel::error,
            fmt::format("the program ends while {}. Grains that could not store "
                        "their state: {}; messages that were not handled: {}. {} is affected, for "
                        "example. Increase --drain to wait longer",
                        is_store_away ? "the store is away"
                                      : "grains wait for a lease or for other grains",
                        grains, messages, example));
    }
    return !example.empty();
}

} // namespace janus::detail
