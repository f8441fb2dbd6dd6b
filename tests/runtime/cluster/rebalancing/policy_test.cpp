// Tests the pure parts of rebalancing: the policy, its input, and the levelling of counts.

#include <catch2.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>

#include "rebalancing/load_balancer.hpp"
#include "rebalancing/load_history.hpp"
#include "sim/seeded_random.hpp"

namespace policy_test {

using namespace janus::detail;
using Indices = std::vector<std::size_t>;

Indices planned(LoadGraph const& graph, NodeLoad source, NodeLoad target)
{
    Indices grains = plan_migrations(graph, source, target).grains;
    std::ranges::sort(grains);
    return grains;
}

LoadGraph equal_grains(std::size_t count, double load)
{
    return {std::vector(count, LoadGraph::Vertex{.load = load}), {}};
}

TEST_CASE("the policy evens out the load for each core, but not within its margin", "[rebalancing]")
{
    LoadGraph const graph = equal_grains(10, 0.1);
    CHECK(planned(graph, {1.0}, {0.0}).size() == 5);
    CHECK(planned(graph, {1.0}, {0.0, 4}).size() == 8);
    CHECK(planned(graph, {1.0}, {0.85}).empty());
    CHECK(planned(graph, {1.0}, {2.0}).empty());
    CHECK(planned(equal_grains(1'000, 0.001), {1.0}, {0.0}).size() == max_planned_migrations);
}

TEST_CASE("the policy ignores a negligible load, and grains that are not worth a migration",
          "[rebalancing]")
{
    CHECK(planned(equal_grains(9, 0.01), {0.09}, {0.0}).empty());
    CHECK(planned(equal_grains(9, migration_load / 4), {1.0}, {0.0}).empty());
}

TEST_CASE("the policy moves a grain to its partners, unless it is unmovable", "[rebalancing]")
{
    LoadGraph graph = equal_grains(3, 0.01);
    graph.grains[0].target_messages = 2'000;
    graph.grains[1].source_messages = graph.grains[1].target_messages = 2'000;
    graph.grains[2].other_messages = 2'000;
    CHECK(planned(graph, {0.5}, {0.5}) == Indices{0});
    graph.grains[0].is_movable = false;
    CHECK(planned(graph, {0.5}, {0.5}).empty());
}

TEST_CASE("the policy moves a room only together with its players", "[rebalancing]")
{
    LoadGraph graph = equal_grains(6, 0.05);
    graph.edges = {{0, 1, 20'000}, {0, 2, 20'000}, {3, 4, 20'000}, {3, 5, 20'000}, {2, 3, 10}};
    graph.grains[5].is_movable = false;
    CHECK(planned(graph, {0.3}, {0.0}) == Indices{0, 1, 2});
}

TEST_CASE("the policy leaves a grain that is hotter than a node, and moves the others away",
          "[rebalancing]")
{
    LoadGraph graph = equal_grains(3, 0.02);
    graph.grains[0].load = 1;
    CHECK(planned(graph, {1.04}, {0.3}) == Indices{1, 2});
    graph.grains.resize(1);
    CHECK(planned(graph, {1.0}, {0.0}).empty());
}

TEST_CASE("the policy is not misled by load that no grain explains", "[rebalancing]")
{
    // Each grain causes five times its measured load, as it might with a replicated session.
    CHECK(planned(equal_grains(40, 0.005), {1.0}, {0.0}).size() == 19);
    // If an actor causes that load instead, later plans move the other grains too.
    std::size_t left = 40;
    for (int plan = 0; plan < 12; ++plan) {
        double const moved = 0.005 * static_cast<double>(40 - left);
        left -= planned(equal_grains(left, 0.005), {1.0 - moved}, {moved}).size();
    }
    CHECK(left == 0);
}

TEST_CASE("a node gives the same grain away ever more rarely, until the grain has settled",
          "[rebalancing]")
{
    MigrationBackoff backoff;
    std::vector<std::int64_t> departures;
    for (std::int64_t second = 0; second < 7'200; second += 10) {
        backoff.forget_settled(janus::seconds(second));
        if (backoff.allows(1, janus::seconds(second))) {
            backoff.record(1, janus::seconds(second));
            departures.push_back(second);
        }
    }
    CHECK(departures == std::vector<std::int64_t>{0, 10, 40, 160, 640, 2'560, 6'160});
    CHECK(backoff.allows(2, janus::seconds(7'200)));
    janus::Duration const much_later = janus::days(1);
    backoff.forget_settled(much_later);
    backoff.record(1, much_later);
    CHECK(backoff.allows(1, much_later));
}

// Rooms of skewed activity on eight nodes, which plan from noisy measurements.
class RoomModel {
public:
    static constexpr std::size_t nodes = 8;

    explicit RoomModel(std::uint64_t seed) : random_(mixed(seed))
    {
        for (int room = 0; room < 120; ++room) {
            double const rate = 50'000.0 / (room + 6);
            std::size_t const hub = add_grain();
            for (std::uint64_t players = 3 + random_.below(6); players > 0; --players) {
                std::size_t const player = add_grain();
                edges_.push_back({hub, player, rate});
                work_[hub] += rate * turn_cost;
                work_[player] += rate * turn_cost;
            }
        }
    }

    // Lets each node give grains to one other node, and returns the number of migrations.
    std::size_t exchange_once()
    {
        std::size_t migrations = 0;
        for (std::size_t source = 0; source < nodes; ++source) {
            migrations += give(source, (source + 1 + random_.below(nodes - 1)) % nodes);
        }
        return migrations;
    }
    double busiest_by_mean() const
    {
        std::vector<double> const all = loads(work_);
        return std::ranges::max(all) * nodes / std::accumulate(all.begin(), all.end(), 0.0);
    }
    double remote_share() const
    {
        double remote = 0;
        double total = 0;
        for (auto const& [first, second, messages] : edges_) {
            remote += hosts_[first] != hosts_[second] ? messages : 0;
            total += messages;
        }
        return remote / total;
    }

private:
    static constexpr double turn_cost = 2 * remote_message_cost;

    // The first nodes get more grains than the last.
    std::size_t add_grain()
    {
        work_.push_back(0);
        hosts_.push_back(std::min(random_.below(nodes), random_.below(nodes)));
        return hosts_.size() - 1;
    }

    std::vector<double> loads(std::vector<double> const& work) const
    {
        std::vector<double> all(nodes);
        for (std::size_t grain = 0; grain < work.size(); ++grain) {
            all[hosts_[grain]] += work[grain];
        }
        for (auto const& [first, second, messages] : edges_) {
            if (hosts_[first] != hosts_[second]) {
                all[hosts_[first]] += messages * remote_message_cost;
                all[hosts_[second]] += messages * remote_message_cost;
            }
        }
        return all;
    }

    std::size_t give(std::size_t source, std::size_t target)
    {
        std::vector<double> measured = work_;
        LoadGraph graph;
        Indices hosted;
        Indices vertex_of(work_.size());
        for (std::size_t grain = 0; grain < work_.size(); ++grain) {
            measured[grain] *= 0.75 + static_cast<double>(random_.below(51)) / 100;
            if (hosts_[grain] == source) {
                vertex_of[grain] = hosted.size();
                hosted.push_back(grain);
                graph.grains.push_back({.load = measured[grain]});
            }
        }
        for (auto const& [first, second, messages] : edges_) {
            auto const [own, other] =
                hosts_[first] == source ? std::pair(first, second) : std::pair(second, first);
            if (hosts_[other] == source) {
                graph.edges.push_back({vertex_of[own], vertex_of[other], messages});
            } else if (hosts_[own] == source) {
                LoadGraph::Vertex& vertex = graph.grains[vertex_of[own]];
                (hosts_[other] == target ? vertex.target_messages : vertex.other_messages) +=
                    messages;
            }
        }
        std::vector<double> const seen = loads(measured);
        Indices const plan = planned(graph, {seen[source]}, {seen[target]});
        for (std::size_t const vertex : plan) {
            hosts_[hosted[vertex]] = target;
        }
        return plan.size();
    }

    SeededRandom random_;
    std::vector<double> work_; // by grain
    Indices hosts_;
    std::vector<LoadGraph::Edge> edges_;
};

TEST_CASE("repeated plans balance skewed rooms, gather them, and nearly stop despite noise",
          "[rebalancing]")
{
    RoomModel model(1);
    CHECK(model.busiest_by_mean() > 1.5);
    CHECK(model.remote_share() > 0.7);
    std::size_t early = 0;
    std::size_t late = 0;
    for (int iteration = 0; iteration < 60; ++iteration) {
        (iteration < 40 ? early : late) += model.exchange_once();
    }
    CHECK(model.busiest_by_mean() < 1.15);
    CHECK(model.remote_share() < 0.1);
    CHECK(late * 10 < early);
}

// Returns the estimate for a grain whose messages come from the nodes in `senders` in turn, where 0
// stands for a local actor. One turn in ten is sampled, and the target is node 2.
LoadGraph::Vertex estimate_for(std::vector<NodeId> const& senders, std::size_t messages)
{
    static constexpr GrainType type{};
    Address const grain{nullptr, grain_generation | 1, 1};
    SeededRandom random(mixed(messages));
    std::vector<TurnSample> samples;
    for (std::size_t message = 0; message < messages; ++message) {
        if (NodeId const node = senders[message % senders.size()];
            node != 0 && random.below(10) == 0) {
            samples.push_back({.actor = {},
                               .weight = 10,
                               .cpu_time = {},
                               .receivers = {{.grain = grain.generation}},
                               .other_node = node,
                               .remote_messages = 1});
        }
        if (random.below(10) == 0) {
            samples.push_back({.actor = grain,
                               .weight = 10,
                               .cpu_time = janus::microseconds(10),
                               .receivers = {},
                               .messages_taken = 1,
                               .type = &type,
                               .is_movable = true});
        }
    }
    LoadHistory history;
    history.add(samples, janus::seconds(1));
    return estimate_load(history, 2, [](GrainType const&) { return true; }).graph.grains.at(0);
}

TEST_CASE("the estimate finds where a grain's callers are, and is not fooled by noise",
          "[rebalancing]")
{
    LoadGraph::Vertex const remote = estimate_for({2}, 10'000);
    CHECK(std::abs(remote.load - 0.1) < 0.01);
    CHECK(remote.target_messages > 7'000);
    CHECK(remote.source_messages < 1'500);
    CHECK(std::abs(estimate_for({0}, 10'000).source_messages - 10'000) < 1'000);
    int fooled = 0;
    for (std::size_t messages = 200; messages < 6'000; messages += 58) {
        LoadGraph::Vertex const even = estimate_for({0, 2, 3}, messages);
        fooled += even.target_messages > even.source_messages + 0.05 * double(messages) ? 1 : 0;
    }
    CHECK(fooled <= 1);
}

TEST_CASE("levelling gives half of the excess to the nodes that lack grains", "[rebalancing]")
{
    using Counts = std::map<NodeId, std::int64_t>;
    CHECK(plan_levelling({{1, 80}, {2, 1}, {3, 0}}, 1, 80) == Counts{{2, 13}, {3, 14}});
    CHECK(plan_levelling({{1, 80}, {2, 1}, {3, 0}}, 1, 26).empty()); // the reports are outdated
    CHECK(plan_levelling({{1, 9}, {2, 0}}, 1, 9).empty());
    CHECK(plan_levelling({{1, 1'050}, {2, 950}}, 1, 1'050).empty());
    CHECK(plan_levelling({{1, 10'000}, {2, 0}}, 1, 10'000) == Counts{{2, 256}});
}

} // namespace policy_test
