#include "sim/faults/sim_faults.hpp"

#include <algorithm>
#include <bit>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "placement/route.hpp"
#include "roles/cluster_member.hpp"
#include "sim/database/model_session.hpp"
#include "sim/world.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- The kinds of fault

namespace {

using Nodes = std::set<std::size_t>;

// A cut or a freeze of this length is too short for any node to be declared dead.
constexpr Duration max_brief_fault = milliseconds(500);

Duration time_below(SeededRandom& random, Duration limit)
{
    auto const count = random.below(static_cast<std::uint64_t>(limit.millis()));
    return milliseconds(static_cast<std::int64_t>(count));
}

std::size_t any_node(World& world, SeededRandom& random)
{
    std::vector<std::size_t> const living = world.living();
    return living[random.below(living.size())];
}

Nodes all_nodes(World const& world)
{
    std::vector<std::size_t> const living = world.living();
    return {living.begin(), living.end()};
}

// Returns at least one node, and possibly all.
Nodes some_nodes(World& world, SeededRandom& random)
{
    Nodes nodes{any_node(world, random)};
    if (random.one_in(2)) {
        for (std::size_t const node : world.living()) {
            if (random.one_in(2)) {
                nodes.insert(node);
            }
        }
    }
    return nodes;
}

std::string names_of(Nodes const& nodes)
{
    std::vector<std::string> names;
    std::ranges::transform(nodes, std::back_inserter(names), World::name_of);
    return fmt::format("{}", fmt::join(names, " and "));
}

// Most long faults outlast the usual grace period, and a few outlast even the longest timeout, the
// removal of a silent member after 64 s.
Duration long_time(SeededRandom& random)
{
    return random.one_in(16) ? seconds(70) + time_below(random, seconds(20))
                             : time_below(random, seconds(30));
}

// The limit of 20 s is halved up to seven times, so that short absences are as common as long ones.
Duration absence_of_standby(SeededRandom& random)
{
    Duration const limit = milliseconds(20'000 >> random.below(8));
    return time_below(random, limit);
}

std::string cut_briefly(World& world, SeededRandom& random)
{
    if (random.one_in(4)) {
        world.network().reset();
        return "the connections between the nodes are reset";
    }
    std::size_t const from = any_node(world, random);
    std::size_t const to = any_node(world, random);
    if (from == to) {
        return {};
    }
    Duration const time = time_below(random, max_brief_fault);
    world.cut(from, to, time);
    return fmt::format("the link from {} to {} is cut for {} ms", World::name_of(from),
                       World::name_of(to), time.millis());
}

std::string freeze_briefly(World& world, SeededRandom& random)
{
    std::size_t const node = any_node(world, random);
    Duration const time = time_below(random, max_brief_fault);
    world.freeze(node, time);
    return fmt::format("{} is suspended for {} ms", World::name_of(node), time.millis());
}

std::string migrate_grains(World& world, SeededRandom& random)
{
    std::size_t const from = any_node(world, random);
    std::uint32_t cursor = 0;
    constexpr std::size_t max_grains = 100; // bounds the cost of one fault
    for (Address const grain : world.member(from).placement().next_hosted(cursor, max_grains)) {
        std::size_t const to = any_node(world, random);
        if (world.node(to).runtime().is_starting) {
            continue; // on request, it would take the grain before its `main` is ready for that
        }
        post_to_route(grain, [target = world.peers(to).self()](Route& route) {
            route.request_migration(PlacementReason::requested, target);
        });
    }
    return fmt::format("the grains of {} migrate to random nodes", World::name_of(from));
}

bool may_end(World const& world, std::size_t node)
{
    return node != 0 || world.settings().may_end_first_node;
}

// Replaces a node, as in a rolling upgrade. Another node must be able to take its grains.
std::string drain_node(World& world, SeededRandom& random)
{
    auto const is_ready = [&](std::size_t one) {
        return world.member(one).readiness_problem().empty();
    };
    std::size_t const node = any_node(world, random);
    if (!may_end(world, node) || !is_ready(node) ||
        std::ranges::count_if(world.living(), is_ready) < 2) {
        return {};
    }
    world.drain(node);
    std::size_t const replacement = world.start_another();
    return fmt::format("{} drains, and {} starts", World::name_of(node),
                       World::name_of(replacement));
}

// Usually crashes one node, but sometimes several or all of them. Each gets a replacement with a
// new address.
std::string crash_nodes(World& world, SeededRandom& random)
{
    std::uint64_t const extent = random.below(12);
    Nodes victims = extent == 0   ? all_nodes(world)
                    : extent == 1 ? some_nodes(world, random)
                                  : Nodes{any_node(world, random)};
    std::erase_if(victims, [&](std::size_t node) { return !may_end(world, node); });
    bool const with_machine = random.one_in(2);
    Nodes replacements;
    for (std::size_t const node : victims) {
        world.crash(node, with_machine);
        replacements.insert(world.start_another());
    }
    return victims.empty() ? ""
                           : fmt::format("the {} of {} crashes, and is replaced by {}",
                                         with_machine ? "machine" : "process", names_of(victims),
                                         names_of(replacements));
}

std::string fail_over_asynchronously(World& world, SeededRandom& random)
{
    // This is how long a failover manager such as Patroni takes to demote an isolated primary.
    constexpr Duration max_isolation = seconds(30);
    Duration const lag = time_below(random, milliseconds(2'000 >> random.below(6)));
    Nodes const isolated = random.one_in(3) ? some_nodes(world, random) : Nodes();
    Duration const isolation = time_below(random, max_isolation);
    world.after(lag, world.store().copy_to_standby(isolated, isolation));
    std::string const failover =
        fmt::format("the store's standby falls behind, and takes over {} ms later", lag.millis());
    return isolated.empty() ? failover
                            : fmt::format("{}; {} can still write to the old primary for {} ms",
                                          failover, names_of(isolated), isolation.millis());
}

std::string fail_over(World& world, SeededRandom& random)
{
    if (world.store().replication != Replication::synchronous) {
        return fail_over_asynchronously(world, random);
    }
    Duration const time = absence_of_standby(random);
    bool const takes_over = !random.one_in(4);
    world.store().lose_standby(time, takes_over);
    return fmt::format("the store's synchronous standby is away for {} ms, and then {}",
                       time.millis(), takes_over ? "takes over" : "catches up");
}

ModelStore::Reach any_failure_of_store(SeededRandom& random)
{
    return random.one_in(2) ? ModelStore::Reach::refused : ModelStore::Reach::ignored;
}

// Separates a random set of nodes from the other nodes or from the store in one of several ways.
std::string partition_nodes(World& world, SeededRandom& random)
{
    enum How { one_way, both_ways, one_link, refusing, frozen, store_only, ways };
    constexpr std::string_view described[ways] = {"cannot send to the other nodes",
                                                  "cannot reach the other nodes",
                                                  "cannot reach ",
                                                  "cannot accept connections from the other nodes",
                                                  "cannot run",
                                                  "cannot reach the store"};
    auto const how = static_cast<How>(random.below(ways));
    bool const cuts_links = how != frozen && how != store_only;
    Nodes const side = how == one_link ? Nodes{any_node(world, random)} : some_nodes(world, random);
    Nodes others = how == one_link ? Nodes{any_node(world, random)} : all_nodes(world);
    std::erase_if(others, [&](std::size_t node) { return side.contains(node); });
    if (others.empty() && cuts_links) {
        return {};
    }
    Duration const time = long_time(random);
    bool const also_loses_store = cuts_links && how != one_link && random.one_in(3);
    for (std::size_t const node : side) {
        for (std::size_t const other : cuts_links ? others : Nodes()) {
            if (how == refusing) {
                world.network().refuse(other, node, time);
            } else {
                world.cut(node, other, time);
            }
            if (how == both_ways || how == one_link) {
                world.cut(other, node, time);
            }
        }
        if (how == frozen) {
            world.freeze(node, time);
        } else if (how == store_only || also_loses_store) {
            world.store().cut(node, time, any_failure_of_store(random));
        }
    }
    return fmt::format("{} {}{}{} for {} ms", names_of(side), described[how],
                       how == one_link ? names_of(others) : "",
                       also_loses_store ? " or use the store" : "", time.millis());
}

std::string interrupt_store(World& world, SeededRandom& random)
{
    if (random.one_in(2)) {
        Duration const time = long_time(random);
        world.store().cut(ModelStore::all_nodes, time, any_failure_of_store(random));
        return fmt::format("the store is away for {} ms", time.millis());
    }
    Nodes const victims = some_nodes(world, random);
    for (std::size_t const node : victims) {
        world.store().session(node).break_at_next_write();
    }
    return fmt::format("the next write of {} loses its session", names_of(victims));
}

std::string lock_any_row(World& world, SeededRandom& random, Duration time)
{
    auto const& rows = world.store().rows();
    auto const row = std::next(rows.begin(), static_cast<int>(random.below(rows.size())));
    world.store().lock_row(row->first, time);
    return fmt::format("a person locks a row of {} for {} ms", row->first.type, time.millis());
}

std::string suspend_during_write(World& world, SeededRandom& random, Duration time)
{
    using Connection = ModelSession::Connection;
    std::size_t const node = any_node(world, random);
    Connection const connection = random.one_in(3) ? Connection::members : Connection::rows;
    world.store().session(node).stall_at_next_write(connection, [&world, node, time] {
        if (all_nodes(world).contains(node)) {
            world.freeze(node, time);
        }
    });
    return fmt::format("{} is suspended for {} ms in the middle of its next {}",
                       World::name_of(node), time.millis(),
                       connection == Connection::rows ? "write" : "heartbeat");
}

// A row stays locked for a long time, either by a person or by a node that stops in a transaction.
std::string lock_row(World& world, SeededRandom& random)
{
    Duration const time = long_time(random);
    if (!world.store().rows().empty() && random.one_in(2)) {
        return lock_any_row(world, random, time);
    }
    return suspend_during_write(world, random, time);
}

// Starts a node that reaches the coordinator, but not some or all of the workers.
std::string start_without_workers(World& world, SeededRandom& random)
{
    constexpr std::size_t max_nodes = 7; // keeps the simulation fast
    if (world.living().size() >= max_nodes) {
        return {};
    }
    std::size_t const first = random.below(ModelShards::workers);
    std::size_t const count = 1 + random.below(ModelShards::workers);
    Duration const time = long_time(random);
    for (std::size_t worker = first; worker < first + count; ++worker) {
        world.store().shards().cut(world.size(), worker % ModelShards::workers, time,
                                   any_failure_of_store(random));
    }
    return fmt::format("{} starts, and cannot reach {} of the store's workers for {} ms",
                       World::name_of(world.start_another()), count, time.millis());
}

// Moves a shard, or makes a worker fail for all nodes, for some, or for a new one.
std::string disturb_shards(World& world, SeededRandom& random)
{
    enum How { moves, fails_over, cuts_some_nodes, cuts_all_nodes, cuts_new_node, ways };
    constexpr Duration max_pause_of_move = milliseconds(1'200); // as measured on Citus
    ModelShards& shards = world.store().shards();
    if (shards.count() == 0) {
        return {};
    }
    std::size_t const worker = random.below(ModelShards::workers);
    auto const how = static_cast<How>(random.below(ways));
    if (how == cuts_new_node) {
        return start_without_workers(world, random);
    }
    if (how == moves) {
        std::size_t const shard = random.below(shards.count());
        return shards.try_move(shard, worker, time_below(random, max_pause_of_move))
                   ? fmt::format("shard {} moves to the store's worker {}", shard, worker)
                   : "";
    }
    if (how == fails_over) {
        Duration const time = absence_of_standby(random);
        bool const takes_over = !random.one_in(4);
        world.store().lose_standby_of(worker, time, takes_over);
        return fmt::format("the standby of the store's worker {} is away for {} ms, and then {}",
                           worker, time.millis(), takes_over ? "takes over" : "catches up");
    }
    Duration const time = long_time(random);
    Nodes const victims =
        how == cuts_some_nodes ? some_nodes(world, random) : Nodes{ModelShards::all_nodes};
    for (std::size_t const node : victims) {
        shards.cut(node, worker, time, any_failure_of_store(random));
    }
    return fmt::format("{} cannot reach the store's worker {} for {} ms",
                       how == cuts_some_nodes ? names_of(victims) : "the nodes", worker,
                       time.millis());
}

// Returns a number of days, of up to eleven years in either direction.
Duration any_days(SeededRandom& random)
{
    auto const count =
        static_cast<std::int64_t>(random.below(std::uint64_t{1} << random.below(13)));
    return days(random.one_in(2) ? count : -1 - count);
}

// A node's clock is wrong by whole days plus twelve hours, and the store's clock steps by whole
// days or by minutes. The two errors must differ, because a node trusts a time on which both agree.
std::string step_clock(World& world, SeededRandom& random)
{
    if (random.one_in(2)) {
        Duration const step =
            random.one_in(4) ? any_days(random) : time_below(random, minutes(20)) - minutes(5);
        world.store().step_clock(step);
        return fmt::format("the store's clock steps by {} s", step.seconds());
    }
    Nodes const victims = some_nodes(world, random);
    Duration const error = random.one_in(4) ? Duration() : any_days(random) + hours(12);
    for (std::size_t const node : victims) {
        world.set_clock_error(node, error);
    }
    return fmt::format("the clock of {} jumps to the true time {:+} s", names_of(victims),
                       error.seconds());
}

constexpr FaultKind all_fault_kinds[] = {
    {"yield", FaultKind::mild, "actors handle only one message in a turn"},
    {"wake", FaultKind::mild, "actors are woken although no message has arrived"},
    {"late", FaultKind::mild, "timers fire up to 10 ms late"},
    {"deactivate", FaultKind::mild, "grains are deactivated as soon as they are idle"},
    {"store", FaultKind::mild, "the store is slow, and may not report whether a write succeeded"},
    {"refuse", FaultKind::harsh, "the store rejects writes, which are then repeated"},
    {"net", FaultKind::mild, "links are cut briefly, and sockets stall", cut_briefly, 15},
    {"crash", FaultKind::harsh, "nodes crash and are replaced", crash_nodes, 6},
    {"freeze", FaultKind::mild, "nodes are suspended briefly", freeze_briefly, 15},
    {"migrate", FaultKind::mild, "grains migrate to other nodes", migrate_grains, 15},
    {"drain", FaultKind::harsh, "nodes drain and are replaced", drain_node, 6},
    {"partition", FaultKind::harsh, "nodes are cut off for up to 90 s", partition_nodes, 3},
    {"failover", FaultKind::harsh, "the store fails over, and may lose writes", fail_over, 2},
    {"hangup", FaultKind::harsh, "the program's sockets are reset"},
    {"outage", FaultKind::harsh, "the store is away, or ends sessions", interrupt_store, 3},
    {"lock", FaultKind::harsh, "a person or a suspended node keeps a row locked", lock_row, 3},
    {"clock", FaultKind::mild, "wall clocks jump forwards or backwards", step_clock, 6},
    {"shard", FaultKind::harsh, "the store's shards fail separately, and move", disturb_shards, 6},
};

} // namespace

std::span<FaultKind const> fault_table() noexcept
{
    return all_fault_kinds;
}

FaultKind const* find_fault_kind(std::string_view name) noexcept
{
    auto const found = std::ranges::find(all_fault_kinds, name, &FaultKind::name);
    return found == std::end(all_fault_kinds) ? nullptr : found;
}

// -- The faults that a seed arms

namespace {

// Mixes the seed, because small consecutive seeds would produce very similar first numbers. The
// constants are those of splitmix64.
std::uint64_t scattered(std::uint64_t seed)
{
    seed = (seed + 1) * 0x9E3779B97F4A7C15U;
    seed = (seed ^ (seed >> 30)) * 0xBF58476D1CE4E5B9U;
    return seed ^ (seed >> 27);
}

constexpr std::string_view exclusion_prefix = "no-";

bool selects(std::string_view word, FaultKind const& kind)
{
    return word == kind.name || word == "all" ||
           (word == "mild" && kind.severity == FaultKind::mild);
}

} // namespace

std::vector<std::string_view> split_at_commas(std::string_view list)
{
    std::vector<std::string_view> all;
    for (;;) {
        std::size_t const comma = list.find(',');
        all.push_back(list.substr(0, comma));
        if (comma == std::string_view::npos) {
            return all;
        }
        list.remove_prefix(comma + 1);
    }
}

std::uint64_t FaultKinds::bit_of(std::string_view name) noexcept
{
    FaultKind const* const kind = find_fault_kind(name);
    JANUS_ASSERT(kind != nullptr && fault_table().size() <= 64);
    return std::uint64_t{1} << (kind - fault_table().data());
}

void FaultKinds::set(std::string_view name, bool is_included) noexcept
{
    bits_ = is_included ? bits_ | bit_of(name) : bits_ & ~bit_of(name);
}

FaultKinds FaultKinds::named(std::string_view list)
{
    FaultKinds named;
    std::uint64_t excluded = 0;
    for (std::string_view const word : split_at_commas(list)) {
        for (FaultKind const& kind : fault_table()) {
            if (selects(word, kind)) {
                named.set(kind.name, true);
            } else if (word == fmt::format("{}{}", exclusion_prefix, kind.name)) {
                excluded |= bit_of(kind.name);
            }
        }
    }
    named.bits_ &= ~excluded;
    return named;
}

std::string FaultKinds::problem_with(std::string_view list)
{
    std::string choice;
    for (FaultKind const& kind : fault_table()) {
        choice += (choice.empty() ? "" : ",") + std::string(kind.name);
    }
    for (std::string_view const word : split_at_commas(list)) {
        std::string_view const name =
            word.starts_with(exclusion_prefix) ? word.substr(exclusion_prefix.size()) : word;
        if (word != "all" && word != "mild" && word != "none" && find_fault_kind(name) == nullptr) {
            return fmt::format("'{}' is not a kind of fault; write all, mild, none, or some of {}",
                               word, choice);
        }
    }
    if (named(list).is_empty() && list.find(exclusion_prefix) != std::string_view::npos) {
        return fmt::format("'{0}' selects no faults; to leave kinds out, write all,{0}", list);
    }
    return {};
}

// Varying the set of kinds finds more bugs than arming them all, because one fault often hides the
// effect of another (swarm testing; Groce and others, 2012).
FaultKinds FaultKinds::chosen_by(std::uint64_t seed) const
{
    SeededRandom random(scattered(seed));
    auto const selected = static_cast<std::uint64_t>(std::popcount(bits_));
    std::uint64_t const expected = std::max<std::uint64_t>(2, selected >> (1 + random.below(2)));
    FaultKinds chosen = *this;
    for (FaultKind const& kind : fault_table()) {
        if (has(kind.name) && !always) {
            chosen.set(kind.name, mixed(random.next()) % selected < expected);
        }
    }
    return chosen;
}

// -- The faults that the runtime asks for

// The arbitrary offsets give each node a sequence of its own.
SimFaults::SimFaults(Timeline& timeline, std::uint64_t seed, FaultKinds kinds, std::size_t node)
    : timeline_(timeline), random_(scattered(seed + 0xFA17 + node * 0x10001)),
      kinds_(kinds.chosen_by(seed)), node_(node)
{}

bool SimFaults::should_inject(Site site) noexcept
{
    switch (site) {
    case Site::grain_deactivates:
        return kinds_.has("deactivate") && random_.one_in(2);
    case Site::memory_pressure:
        return kinds_.has("deactivate") || kinds_.has("wake");
    case Site::commit_is_late:
        return kinds_.has("store") && random_.one_in(2);
    case Site::outcome_unknown:
        return kinds_.has("store") && random_.one_in(8);
    case Site::commit_refused:
        return kinds_.has("refuse") && random_.one_in(8);
    }
    return false;
}

bool SimFaults::should_inject(PlantedBug bug) noexcept
{
    return kinds_.planted == bug && (bug.frequency == PlantedBug::always || random_.one_in(4));
}

void SimFaults::later(std::function<void()> call)
{
    constexpr std::uint64_t max_delay = 200'000'000; // nanoseconds
    timeline_.at(timeline_.now() + static_cast<std::int64_t>(random_.below(max_delay)), node_,
                 std::move(call));
}

} // namespace janus::detail
