// Takes the membership of a large cluster through mass failures and a rolling restart, and prints
// how long each takes in virtual time and what it costs.
//
//     sim_membership [--nodes N] [--seed SEED] [--seeds N] [--only SCENARIO,...]

#include <cstdio>
#include <map>
#include <stdexcept>

#include <fmt/format.h>

#include "formed_cluster.hpp"

namespace membership_simulation {

namespace {

using janus::milliseconds;
using janus::seconds;
using janus::detail::Member;
using janus::detail::ModelStore;
using janus::detail::Replication;
using Nodes = std::vector<std::size_t>;
using Settings = FormedCluster::Settings;

// Nodes join one at a time, and the simulated network delays one packet in 16 by up to 200 ms.
constexpr Duration max_time_per_join = seconds(3);

void require(bool condition, char const* complaint)
{
    if (!condition) {
        throw std::runtime_error(complaint);
    }
}

// Holds a cluster at rest, and reports on each step of a scenario.
struct Run : FormedCluster {
    explicit Run(Settings const& settings) : FormedCluster(settings), size(settings.nodes)
    {
        run_for(seconds(1));
        take_totals();
    }

    // Returns `count` nodes that are spread over the cluster, and then the others.
    std::pair<Nodes, Nodes> split(std::size_t count) const
    {
        Nodes const all = running();
        std::pair<Nodes, Nodes> parts;
        for (std::size_t i = 0; i < all.size(); ++i) {
            bool const is_chosen = (i + 1) * count / all.size() != i * count / all.size();
            (is_chosen ? parts.first : parts.second).push_back(all[i]);
        }
        return parts;
    }
    Totals report(std::string_view step, Duration time)
    {
        Totals const totals = take_totals();
        fmt::print("{:<44}{:>8.1f}{:>10}{:>7}{:>7}{:>10.1f}{:>10.1f}{:>8}\n", step,
                   static_cast<double>(time.millis()) / 1e3, totals.requests, totals.swaps,
                   totals.won_swaps, static_cast<double>(totals.document_bytes) / 1e6,
                   static_cast<double>(totals.probe_bytes) / 1e6, totals.lapses);
        std::fflush(stdout);
        return totals;
    }
    Totals await_members(std::string const& step, Nodes const& nodes, Duration limit)
    {
        return report(step, run_until(step.c_str(), limit, [&] { return consists_of(nodes); }));
    }

    std::size_t const size;
};

void idle(Settings const& settings)
{
    Run run(settings);
    run.run_for(seconds(2));
    auto const totals = run.report("nothing happens", seconds(2));
    require(totals.swaps == 0 && totals.lapses == 0, "an idle cluster has changed");

    // Each node sends a heartbeat once a second, and probes a majority twice a second. The fastest
    // clock begins one more of each.
    constexpr std::uint64_t duration_s = 10;
    run.run_for(seconds(duration_s));
    auto const later = run.report("  for longer", seconds(duration_s));
    std::uint64_t const probed = run.size > 9 ? run.size / 2 : run.size - 1;
    require(later.requests <= run.size * (duration_s + 1), "an idle node sends too many requests");
    require(later.probes <= run.size * probed * (2 * duration_s + 1),
            "an idle node sends too many probes");
}

// A node is evicted 3 s after its last round of probes, and rounds are half a second apart.
void detection(Settings const& settings)
{
    Run run(settings);
    janus::detail::SeededRandom random(settings.seed);
    run.run_for(milliseconds(static_cast<std::int64_t>(random.below(1'000))));
    run.freeze(1, seconds(2));
    run.run_for(milliseconds(4'000 + static_cast<std::int64_t>(random.below(1'000))));
    require(run.report("1 pauses for 2 s", seconds(2)).swaps == 0,
            "a short pause has cost a write");

    run.crash(1, true);
    Duration const time = run.run_until("the node is evicted", milliseconds(4'500),
                                        [&] { return run.view().count(Member::dead) == 1; });
    run.report("  and then crashes", time);
    require(time > milliseconds(2'400), "a node was evicted early");
}

void crash(Settings const& settings)
{
    for (std::size_t const count : {std::size_t{1}, (settings.nodes - 1) / 2}) {
        Run run(settings);
        auto const [victims, survivors] = run.split(count);
        for (std::size_t const node : victims) {
            run.crash(node, node % 2 == 0);
        }
        auto const totals =
            run.await_members(fmt::format("{} crash", count), survivors, seconds(6));
        require(count > 1 || (totals.won_swaps == 1 && totals.lapses == 0),
                "one crash has caused several writes, or has cost another node its lease");
    }
}

void crash_of_majority(Settings const& settings)
{
    Run run(settings);
    auto const [victims, survivors] = run.split(run.size * 3 / 4);
    for (std::size_t const node : victims) {
        run.crash(node, true);
    }
    run.await_members(fmt::format("{} crash", victims.size()), survivors, seconds(15));
}

// Both sides reach the store, and with equal halves each has enough votes to evict the other.
void partition(Settings const& settings)
{
    for (std::size_t const count : {settings.nodes / 3, settings.nodes / 2}) {
        Run run(settings);
        auto const [one, other] = run.split(count);
        run.separate(one, other);
        auto const is_decided = [&run, &one = one, &other = other] {
            Nodes serving = run.running();
            std::erase_if(serving, [&](std::size_t node) { return !run.has_lease(node); });
            return run.view().count(Member::dead) >= one.size() &&
                   serving.size() == run.view().count(Member::active) &&
                   (serving == one || serving == other);
        };
        run.report(fmt::format("{} are cut off from the others", count),
                   run.run_until("one side has taken over", seconds(8), is_decided));
    }
}

// All leases lapse, and the store returns just after the network, when every member is about to
// vote.
void partition_in_three(Settings const& settings)
{
    Run run(settings);
    std::array<Nodes, 3> sides;
    for (std::size_t const node : run.running()) {
        sides[node % 3].push_back(node);
    }
    run.store().cut(ModelStore::all_nodes, seconds(4));
    for (std::size_t side = 0; side < sides.size(); ++side) {
        run.separate(sides[side], sides[(side + 1) % 3]);
    }
    run.run_for(milliseconds(3'900));
    run.network().heal();
    run.report("three sides, and no store", milliseconds(3'900));
    run.await_members("  the network heals", run.running(),
                      max_time_per_join * std::ssize(sides[0]) * 3);
}

// A third of the members vote against a few, which is not enough. They must all retract.
void retraction(Settings const& settings)
{
    Run run(settings);
    auto const [voters, others] = run.split(run.size / 3);
    run.separate(voters, {others[0], others[1]});
    run.run_for(seconds(5));
    run.store().set_rebalancing_paused(true); // this write carries no ballots
    run.run_for(seconds(1));
    run.report("a third cannot reach two nodes", seconds(6));
    run.network().heal();
    run.run_for(seconds(5));
    run.report("  the network heals", seconds(5));
    require(run.consists_of(run.running()) && run.view().count(Member::dead) == 0,
            "a member was evicted without enough votes");
    require(std::ranges::all_of(run.view().members,
                                [](Member const& member) { return member.votes.is_empty(); }),
            "a vote was not retracted");
}

// The pauses end just before, during and after the votes.
void pauses(Settings const& settings)
{
    Run run(settings);
    Nodes const victims = run.split(std::min<std::size_t>(run.size / 3, 16)).first;
    janus::detail::SeededRandom random(settings.seed);
    for (std::size_t const node : victims) {
        run.freeze(node, milliseconds(2'500 + static_cast<std::int64_t>(random.below(1'500))));
    }
    run.run_for(seconds(5));
    run.report(fmt::format("{} pause for 2.5 to 4 s", victims.size()), seconds(5));
    run.await_members("  the evicted ones join again", run.running(),
                      seconds(30) + max_time_per_join * std::ssize(victims));
}

// The nodes can learn of the eviction only from probes.
void crash_without_store(Settings const& settings)
{
    Run run(settings);
    auto [cut_off, others] = run.split(run.size / 4);
    for (std::size_t const node : cut_off) {
        run.store().cut(node, seconds(8));
    }
    run.crash(others.back(), true);
    auto const totals =
        run.await_members("1 crashes while a quarter lack the store", run.running(), seconds(7));
    require(totals.lapses == 0, "a node has lost its lease");
}

void failover(Settings const& settings)
{
    Run run(
        {.seed = settings.seed, .nodes = settings.nodes, .replication = Replication::synchronous});
    auto const [victims, survivors] = run.split(run.size / 4);
    for (std::size_t const node : victims) {
        run.crash(node, true);
    }
    run.run_for(milliseconds(2'900)); // the first ballots have been reported
    run.store().copy_to_standby()();
    run.await_members(fmt::format("{} crash, and the store fails over", victims.size()), survivors,
                      seconds(6));
}

void joint_stop(Settings const& settings)
{
    Run run(settings);
    auto const [leavers, others] = run.split(run.size / 2);
    for (std::size_t const node : leavers) {
        run.stop(node);
    }
    auto const totals =
        run.await_members(fmt::format("{} stop at once", leavers.size()), others, seconds(10));
    require(totals.lapses == 0, "a remaining node has lost its lease");
    require(run.view().count(Member::dead) == 0, "a node that was leaving was evicted");
}

// An eighth of the nodes is replaced at a time.
void rolling_restart(Settings const& settings)
{
    Run run(settings);
    Duration const start = run.now();
    std::size_t const batch = std::max<std::size_t>(run.size / 8, 1);
    for (std::size_t first = 0; first < run.size; first += batch) {
        std::size_t const end = std::min(first + batch, run.size);
        for (std::size_t node = first; node < end; ++node) {
            run.stop(node);
        }
        run.run_until("the nodes have left", seconds(10),
                      [&] { return run.running().size() == run.size - (end - first); });
        for (std::size_t node = first; node < end; ++node) {
            run.start();
        }
        run.run_until("the new nodes have joined",
                      max_time_per_join * static_cast<std::int64_t>(batch),
                      [&] { return run.consists_of(run.running()); });
    }
    auto const totals = run.report("all are restarted, an eighth at a time", run.now() - start);
    require(totals.lapses == 0, "a node has lost its lease");
    require(run.view().count(Member::dead) == 0, "a node was evicted");
}

void await_refusal(Run& run, std::size_t node, std::string_view reason)
{
    run.run_until("the node is refused", seconds(5),
                  [&] { return run.refusal(node).find(reason) != std::string::npos; });
}

void growth(Settings const& settings)
{
    if (settings.nodes == MembershipView::max_members) {
        Run full(settings);
        await_refusal(full, full.start(), "maximum of 256 members");
    }
}

using Scenario = void (*)(Settings const&);
std::vector<std::pair<std::string_view, Scenario>> const scenarios{
    {"idle", &idle},
    {"detection", &detection},
    {"crash", &crash},
    {"majority", &crash_of_majority},
    {"partition", &partition},
    {"outage", &partition_in_three},
    {"retraction", &retraction},
    {"pauses", &pauses},
    {"storeless", &crash_without_store},
    {"failover", &failover},
    {"stop", &joint_stop},
    {"growth", &growth},
    {"restart", &rolling_restart}};

int run_scenarios(std::map<std::string, std::string> const& options)
{
    std::uint64_t const first = std::stoull(options.at("--seed"));
    std::uint64_t const end = first + std::stoull(options.at("--seeds"));
    auto const chosen = janus::detail::split_at_commas(options.at("--only"));
    fmt::print("{:<44}{:>8}{:>10}{:>7}{:>7}{:>10}{:>10}{:>8}\n", "", "seconds", "requests", "swaps",
               "won", "views MB", "probes MB", "lapses");
    int failures = 0;
    for (std::uint64_t seed = first; seed < end; ++seed) {
        for (auto const& [name, scenario] : scenarios) {
            try {
                if (options.at("--only") == "all" || std::ranges::count(chosen, name) != 0) {
                    scenario({.seed = seed, .nodes = std::stoul(options.at("--nodes"))});
                }
            } catch (std::runtime_error const& error) {
                fmt::print("FAILED: --seed {} --only {}: {}\n", seed, name, error.what());
                ++failures;
            }
        }
    }
    return failures == 0 ? 0 : 1;
}

} // namespace

} // namespace membership_simulation

int main(int count, char** words)
{
    std::map<std::string, std::string> options{
        {"--nodes", "256"}, {"--seed", "1"}, {"--seeds", "1"}, {"--only", "all"}};
    for (int i = 1; i < count; i += 2) {
        std::string const name = std::string(words[i]) == "--first" ? "--seed" : words[i];
        if (i + 1 == count || !options.contains(name)) {
            fmt::print(stderr, "usage: sim_membership [--nodes N] [--seed SEED] [--seeds N] "
                               "[--only SCENARIO,...]\n");
            return 2;
        }
        options[name] = words[i + 1];
    }
    return membership_simulation::run_scenarios(options);
}
