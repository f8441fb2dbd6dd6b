// Stops the actors of a node, in the reverse order of their starts as far as the time allows.
#include "node/actor_shutdown.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <set>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/registry.hpp>

#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "actor/condition_wait.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/observation/log.hpp"
#include "message/timer.hpp"
#include "node/node.hpp"
#include "supervision/supervision_tree.hpp"

namespace janus::detail {

namespace {

// An actor that does not end is checked this often for a stuck turn.
constexpr Duration end_check_interval = seconds(1);
// Most programs stop within this time, and thus in the exact reverse of their start order.
constexpr Duration max_time_one_by_one = seconds(1);
constexpr std::size_t max_named_actors = 10; // keeps the warning about unfinished actors readable

// Checks whether the monitor has fired, which happens before the actor's reference is dead.
bool has_monitor_fired(Address actor) noexcept
{
    auto const& watching = cold_state_of(current_cell()).watching;
    return std::none_of(watching.begin(), watching.end(),
                        [actor](auto const& watched) { return watched.second.target == actor; });
}

// An actor or task that no supervisor or grain host will stop.
struct Unowned {
    Address address;
    std::string_view type;
};

// Returns whether the supervisor's owner is an actor that has yet to end, and may still need it.
bool awaits_owner(RootSupervisors::Root const& root, Runtime& runtime)
{
    Address const owner = root.owner;
    return owner.cell != nullptr && !owner.is_grain() && is_alive(owner) &&
           owner.cell->current_phase() != Phase::dead && !runtime.is_stuck(*owner.cell);
}

// Returns the living actors without an owner, newest first. An actor whose turn is stuck is left
// out, because it could not be stopped.
std::vector<Unowned> find_unowned(Runtime& runtime)
{
    std::map<Cell const*, std::string_view> supervisors; // they all have the same ActorKind
    std::set<Cell const*> left_out{&current_cell()};
    for (RootSupervisors::Root const& root : runtime.get<RootSupervisors>().alive()) {
        supervisors[root.address.cell] = root.name;
        if (awaits_owner(root, runtime)) {
            left_out.insert(root.address.cell);
        }
    }
    std::vector<Unowned> all;
    runtime.for_each_cell([&](Cell& cell) {
        Owner const owner = cell.current_owner();
        if (!left_out.contains(&cell) && cell.current_phase() != Phase::dead &&
            (owner == Owner::none || owner == Owner::function) && !runtime.is_stuck(cell)) {
            ActorKind const* const kind = cell.kind.load(std::memory_order_relaxed);
            std::string_view const type = kind != nullptr ? kind->name : "";
            all.push_back(
                {address_of(cell), supervisors.contains(&cell) ? supervisors[&cell] : type});
        }
    });
    std::ranges::sort(all, std::greater(), [](Unowned const& one) { return one.address.number; });
    return all;
}

// The runtime cannot know which actors use each other, so it keeps the reverse order of their
// starts as far as the time allows. The steps say which actors stop together.
enum class Step : std::uint8_t { one_by_one, by_type, all };

// Returns the time that remains for the step, in a shutdown that began at `start` and has `time`.
Duration time_left(Runtime& runtime, Step step, Duration start, Duration time)
{
    // Any number of actors may wait for a stuck turn, and the others need no more than this.
    if (runtime.has_stuck_turn()) {
        time =
            std::min(time, milliseconds(2 * runtime.shutdown_milliseconds()) + end_check_interval);
    }
    if (step == Step::one_by_one) {
        time = std::min(milliseconds(time.millis() / 10), max_time_one_by_one);
    } else if (step == Step::by_type) {
        time = milliseconds(time.millis() / 2);
    }
    return start + time - milliseconds(runtime.elapsed_milliseconds());
}

// Returns false if the time is over before each actor has ended or is stuck.
Task<bool> stop_together(std::span<Unowned const> actors, std::function<Duration()> time_left)
{
    for (auto const& [actor, type] : actors) {
        if (actor.cell->current_owner() == Owner::function) {
            request_kill(actor);
        } else {
            request_stop(actor, ExitReason{ExitReason::shutdown{}});
        }
    }
    for (Unowned const& one : actors) {
        Address const actor = one.address;
        monitor_address(actor);
        while (!has_monitor_fired(actor) && !actor.cell->runtime->is_stuck(*actor.cell)) {
            if (time_left() <= Duration()) {
                co_return false;
            }
            Countdown const next_check(current_cell(), std::min(time_left(), end_check_interval));
            ConditionWait ending(current_cell(), plain_wait, [&] {
                return has_monitor_fired(actor) || next_check.has_ended();
            });
            co_await ending;
        }
        // Discard the monitor notification, because nothing receives it and they would pile up.
        cold_state_of(current_cell()).postponed.clear();
    }
    co_return true;
}

// Returns the actors that have not ended when the time of the step is over.
Task<std::span<Unowned>> stop_in_order(std::span<Unowned> actors, Step step,
                                       std::function<Duration()> time_left)
{
    if (step == Step::by_type) {
        // The type whose first actor is the oldest comes last, because later actors may use it.
        std::map<std::string_view, std::uint32_t> oldest;
        for (Unowned const& actor : actors) {
            oldest[actor.type] = actor.address.number;
        }
        std::ranges::stable_sort(actors, std::greater(),
                                 [&](Unowned const& actor) { return oldest[actor.type]; });
    }
    while (!actors.empty()) {
        auto const end = std::find_if(actors.begin() + 1, actors.end(), [&](Unowned const& next) {
            return step == Step::one_by_one ||
                   (step == Step::by_type && next.type != actors[0].type);
        });
        Task<bool> stopping = stop_together({actors.begin(), end}, time_left);
        if (bool const have_ended = co_await stopping; !have_ended) {
            break;
        }
        actors = {end, actors.end()};
    }
    co_return actors;
}

// Gives all active grains the same shutdown deadline, because the GrainHost deactivates them
// together after the actors have ended.
void hurry_grains(Runtime& runtime, Duration time)
{
    std::int64_t const limit = runtime.elapsed_milliseconds() + time.millis();
    runtime.for_each_cell([limit](Cell& cell) {
        if (cell.current_owner() == Owner::grain && cell.current_phase() != Phase::inactive) {
            post_stop_notice(address_of(cell), limit);
        }
    });
}

// Logs the actors with one of these owners that are still running, if there are any.
void report_unfinished(Runtime& runtime, std::initializer_list<Owner> owners)
{
    std::size_t count = 0;
    std::uint64_t messages = 0;
    std::string names;
    runtime.for_each_cell([&](Cell& cell) {
        Phase const phase = cell.current_phase();
        ActorKind const* const kind = cell.kind.load(std::memory_order_relaxed);
        // Only the program's own actors have protocols.
        if (phase != Phase::dead && phase != Phase::down && phase != Phase::inactive &&
            kind != nullptr && kind->protocols != nullptr &&
            std::ranges::count(owners, cell.current_owner()) != 0) {
            messages += messages_of(level_seen_from_outside(cell));
            if (++count <= max_named_actors) {
                names += (names.empty() ? "" : ", ") + name_for_log(address_of(cell));
            }
        }
    });
    if (count != 0) {
        runtime.log().write(
            LogLevel::warning,
            fmt::format("shutdown: {}{} did not stop in time ({} in all). Shorten "
                        "their handlers and hooks, or increase --drain and --shutdown",
                        names, count > max_named_actors ? " and others" : "", count));
    }
    if (messages != 0) {
        runtime.log().write(
            LogLevel::warning,
            fmt::format("shutdown: about {} messages in their mailboxes are lost", messages));
    }
}

Task<> stop_all(Node& node)
{
    Runtime& runtime = node.runtime();
    runtime.for_each_cell([](Cell& cell) { announce_stop(address_of(cell)); });
    Duration const start = milliseconds(runtime.elapsed_milliseconds());
    Duration const time = node.time_for_stop_step();
    std::span<Unowned> rest;
    // A stopping actor may spawn further ones, and leaves its supervisors behind.
    for (auto all = find_unowned(runtime); !all.empty() && rest.empty();
         all = find_unowned(runtime)) {
        rest = all;
        for (Step const step : {Step::one_by_one, Step::by_type, Step::all}) {
            auto stopping =
                stop_in_order(rest, step, [&] { return time_left(runtime, step, start, time); });
            rest = co_await stopping;
        }
    }
    report_unfinished(runtime, {Owner::none, Owner::supervisor});
    for (Unowned const& actor : find_unowned(runtime)) {
        request_kill(actor.address);
    }
    hurry_grains(runtime, std::min(node.options().shutdown, node.time_for_stop_step()));
}

} // namespace

void stop_actors(Node& node)
{
    Runtime& runtime = node.runtime();
    auto const outcome = std::make_shared<Outcome<void>>();
    start_function(runtime, run_function<void>([&node] { return stop_all(node); }, outcome),
                   /*is_background=*/true);
    wait_until(runtime, outcome->done);
}

void report_unfinished_grains(Runtime& runtime)
{
    report_unfinished(runtime, {Owner::grain});
}

} // namespace janus::detail
