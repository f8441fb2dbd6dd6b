#include "node/stop_actors.hpp"

#include <algorithm>
#include <memory>
#include <vector>

#include <janus/detail/message/suspend.hpp>
#include <janus/registry.hpp>
#include <janus/system.hpp>
#include <janus/task.hpp>

#include "actor/cold_state.hpp"
#include "actor/condition_wait.hpp"
#include "actor/stop_grace.hpp"
#include "message/countdown.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// An actor that does not end is checked this often for a stuck turn.
constexpr Duration end_check_interval = seconds(1);
// Any number of actors may wait for stuck turns. After the second timeout, each further actor
// therefore gets only this head start on the next one, and they all share one last timeout.
constexpr Duration head_start = milliseconds(20);
constexpr int max_full_timeouts = 2;

// Checks whether the monitor has fired, which happens before the actor's reference is dead.
bool has_monitor_fired(Address actor) noexcept
{
    auto const& watching = cold_state_of(current_cell()).watching;
    return std::none_of(watching.begin(), watching.end(),
                        [actor](auto const& watched) { return watched.second.target == actor; });
}

bool is_ours_to_end(Cell const& cell) noexcept
{
    Owner const owner = cell.owner.load(std::memory_order_relaxed);
    return cell.phase.load(std::memory_order_relaxed) != Phase::dead &&
           (owner == Owner::none || owner == Owner::function);
}

// Returns the live actors that no supervisor or grain host will stop, newest first.
std::vector<Address> actors_to_end(Runtime& runtime)
{
    std::vector<Address> all;
    Cell const* const own = &current_cell();
    runtime.for_each_cell([&](Cell& cell) {
        if (&cell != own && is_ours_to_end(cell)) {
            all.push_back(address_of(cell));
        }
    });
    std::sort(all.begin(), all.end(), [](Address a, Address b) { return a.number > b.number; });
    return all;
}

// Returns false if the actor's turn is stuck, or after `timeout` if any turn is stuck.
Task<bool> wait_for_end(Address actor, Duration timeout)
{
    Runtime& runtime = *actor.cell->runtime;
    Duration const interval = std::min(timeout, end_check_interval);
    monitor_address(actor);
    for (Duration waited = interval; !runtime.is_stuck(*actor.cell); waited = waited + interval) {
        Countdown const next_check(current_cell(), interval);
        ConditionWait ending(current_cell(), plain_wait,
                             [&] { return has_monitor_fired(actor) || next_check.has_ended(); });
        co_await ending;
        if (has_monitor_fired(actor)) {
            // Discard the monitor notification, because nothing receives it and they would pile up.
            cold_state_of(current_cell()).postponed.clear();
            co_return true;
        }
        if (runtime.has_stuck_turn() && waited >= timeout) {
            break;
        }
    }
    co_return false;
}

// Gives all active grains the same shutdown deadline, because the GrainHost deactivates them
// together after the actors have ended.
void hurry_grains(Runtime& runtime)
{
    std::int64_t const limit = runtime.elapsed_milliseconds() + runtime.shutdown_milliseconds();
    runtime.for_each_cell([limit](Cell& cell) {
        if (cell.owner.load(std::memory_order_relaxed) == Owner::grain &&
            cell.phase.load(std::memory_order_relaxed) != Phase::inactive) {
            post_stop_notice(address_of(cell), limit);
        }
    });
}

Task<> stop_all(Runtime& runtime)
{
    runtime.for_each_cell([](Cell& cell) { announce_stop(address_of(cell)); });
    Duration const timeout = milliseconds(2 * runtime.shutdown_milliseconds()) + end_check_interval;
    int timeouts = 0;
    bool all_ended = true;
    while (all_ended) {
        std::vector<Address> const actors = actors_to_end(runtime);
        if (actors.empty()) {
            break;
        }
        for (Address const actor : actors) {
            if (actor.cell->owner.load(std::memory_order_relaxed) == Owner::function) {
                request_kill(actor);
            } else {
                request_stop(actor, ExitReason{ExitReason::shutdown{}});
            }
            Task<bool> waiting =
                wait_for_end(actor, timeouts < max_full_timeouts ? timeout : head_start);
            bool const ended = co_await waiting;
            all_ended = all_ended && ended;
            timeouts += ended || runtime.is_stuck(*actor.cell) ? 0 : 1;
        }
    }
    if (timeouts > max_full_timeouts) {
        Countdown const last(current_cell(), timeout);
        ConditionWait waiting(current_cell(), plain_wait, [&] { return last.has_ended(); });
        co_await waiting;
    }
    hurry_grains(runtime);
}

} // namespace

void stop_actors(Runtime& runtime)
{
    auto const outcome = std::make_shared<Outcome<void>>();
    start_function(runtime, run_function<void>([&runtime] { return stop_all(runtime); }, outcome),
                   true);
    wait_until(runtime, outcome->done);
}

} // namespace janus::detail
