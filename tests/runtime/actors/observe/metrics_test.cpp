// Tests how metrics are recorded, limited and shared between threads and nodes.

#include <catch2.hpp>

#include <thread>

#include <janus/actor.hpp>
#include <janus/metrics.hpp>

#include "../actor/two_workers.hpp"
#include "../actor/virtual_world.hpp"
#include "actor/turn_sampler.hpp"
#include "message/runtime.hpp"
#include "observe/metrics.hpp"
#include "peer/cluster_metrics.hpp"

namespace metrics_test {

using janus::detail::MetricType;
using janus::detail::SeriesTable;

janus::metrics::Counter const jobs = janus::metrics::counter("test_jobs_total", "Jobs.", {"kind"});

std::atomic<int> warnings{0};

void count_warning(std::string_view)
{
    ++warnings;
}

janus::detail::MetricShape counter_by_key()
{
    return {MetricType::counter, "hits_total", "Hits.", {"key"}, {}};
}

void add_one(SeriesTable& table, std::string_view key)
{
    table.series(std::array{key}).add(1);
}

janus::Task<> pass(janus::Duration time)
{
    auto sleeping = janus::sleep(time);
    co_await sleeping;
}

TEST_CASE("every series exists with the value 0 before its first event", "[metrics]")
{
    janus::ActorSystem system;
    janus::detail::Metrics& metrics = system.runtime().metrics;
    // This update is dropped, because the metrics are not enabled yet.
    system.runtime().get<janus::detail::ClusterMetrics>().evictions.increment("votes");
    metrics.enable(std::array<std::string_view, 2>{"main.Cart", "a\"b\\"});
    for (std::string const series :
         {R"(janus_evictions_total{reason="votes"})", "janus_lease_waits_total",
          R"(janus_migrations_total{reason="rebalance",outcome="busy"})",
          R"(janus_grains{type="a\"b\\"})",
          R"(janus_activations_total{type="main.Cart",outcome="failed"})",
          "janus_reminder_delay_seconds_count"}) {
        CHECK_THAT(metrics.text(), Catch::Matchers::ContainsSubstring('\n' + series + " 0\n"));
    }
}

TEST_CASE("no metric of the runtime has a label that Prometheus would rename", "[metrics]")
{
    janus::ActorSystem system;
    for (janus::detail::MetricValues const& metric : system.runtime().metrics.values()) {
        CHECK(std::ranges::count(metric.label_names, "instance") == 0);
        CHECK(std::ranges::count(metric.label_names, "job") == 0);
        CHECK(metric.name.ends_with("_total") == (metric.type == MetricType::counter));
    }
}

TEST_CASE("threads that exceed the limit on series lose no update, and warn once", "[metrics]")
{
    constexpr int thread_count = 4;
    constexpr int key_count = 2'000;
    warnings = 0;
    SeriesTable table(counter_by_key(), &count_warning);
    std::vector<std::thread> threads;
    for (int i = 0; i < thread_count; ++i) {
        threads.emplace_back([&] {
            for (int key = 0; key < key_count; ++key) {
                add_one(table, std::to_string(key));
            }
        });
    }
    std::ranges::for_each(threads, &std::thread::join);

    auto const all = table.values().series;
    double total = 0;
    for (auto const& series : all) {
        total += series.value;
    }
    CHECK(total == thread_count * key_count);
    CHECK(all.size() == SeriesTable::max_series + 1);
    CHECK(warnings == 1);
}

TEST_CASE("a label value that is too long or is not UTF-8 gets no series", "[metrics]")
{
    warnings = 0;
    SeriesTable table(counter_by_key(), &count_warning);
    add_one(table, std::string(SeriesTable::max_label_bytes + 1, 'x'));
    add_one(table, "\xFF");
    add_one(table, "fine");
    auto const all = table.values().series;
    REQUIRE(all.size() == 2);
    CHECK(all[0].labels[0] == "_other");
    CHECK(all[0].value == 2);
    CHECK(warnings == 1);
}

TEST_CASE("each node has its own values, and other threads use the first node", "[metrics]")
{
    {
        janus::ActorSystem first(two_workers());
        janus::ActorSystem second(two_workers());
        first.run([] { jobs.increment({"small"}); });
        second.run([] { jobs.add(10, {"small"}); });
        jobs.increment({"small"});
        CHECK(first.run([] { return jobs.value({"small"}); }) == 2);
        CHECK(second.run([] { return jobs.value({"small"}); }) == 10);
    }
    jobs.add(5, {"small"}); // counts for the next node that starts
    CHECK(janus::ActorSystem(two_workers()).run([] { return jobs.value({"small"}); }) == 5);
    CHECK(jobs.value({"small"}) == 0);
}

TEST_CASE("slow turns are all timed, and fast ones are sampled without losing count", "[metrics]")
{
    virtual_world::World world;
    janus::detail::Runtime& runtime = world.system.runtime();
    runtime.metrics.enable({});
    janus::detail::TurnTimer timer(runtime);
    janus::detail::Cell cell;
    cell.kind = &janus::detail::unknown_kind;
    double turns = 0;
    auto const time_turn = [&](std::uint32_t weight, janus::Duration time) {
        janus::detail::TurnTimer::Timing const timing(timer, cell, weight);
        turns += weight;
        world.run([&] { return pass(time); });
    };
    time_turn(1, {});
    for (int i = 0; i < 100; ++i) {
        time_turn(timer.gap(), {});
    }
    CHECK(timer.gap() > 64);
    time_turn(timer.gap(), janus::seconds(1));
    time_turn(timer.gap(), janus::seconds(1));
    CHECK(timer.gap() == 1);
    CHECK(runtime.metrics.actor_turn_duration.values().series.at(0).count() == turns);
}

} // namespace metrics_test
