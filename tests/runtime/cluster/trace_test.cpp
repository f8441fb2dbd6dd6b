// Tests traces in simulated clusters, with migrations and faults. tests/system/net/traces.js looks
// at the traces of real processes.

#include <catch2.hpp>

#include <map>

#include <janus/detail/memory/memory_pool.hpp>

#include "../libs/posts/post_workload.hpp"
#include "sample_grains.hpp"
#include "spans/span.hpp"

namespace world_test {

namespace {

// Turns tracing on for the first nodes of each world. Nodes that start later do not trace, as in a
// rolling upgrade.
class TracedNodes {
public:
    struct Recorded : janus::detail::SpanData {
        std::size_t node;
    };

    explicit TracedNodes(double sampled_ratio)
    {
        Cluster::on_created = [this, sampled_ratio](World& world) {
            janus::detail::SpanSettings const settings{sampled_ratio, true, SIZE_MAX, SIZE_MAX};
            for (std::size_t node = 0; node < world.size(); ++node) {
                janus::detail::Runtime& runtime = world.node(node).runtime();
                runtime.spans = std::make_shared<janus::detail::SpanRecorder>(
                    settings, runtime.clock(), runtime.random(), runtime.metrics);
                recorders_.push_back(runtime.spans);
            }
        };
    }
    ~TracedNodes() { Cluster::on_created = nullptr; }

    // Returns the spans by their ids.
    std::map<std::uint64_t, Recorded> take_spans()
    {
        std::map<std::uint64_t, Recorded> spans;
        for (std::size_t node = 0; node < recorders_.size(); ++node) {
            while (recorders_[node]->queued() != 0) {
                for (janus::detail::SpanData const& span : recorders_[node]->take_batch()) {
                    spans.emplace(span.context.span_id, Recorded{span, node});
                }
            }
        }
        return spans;
    }

private:
    std::vector<std::shared_ptr<janus::detail::SpanRecorder>> recorders_;
};

} // namespace

TEST_CASE("an ask keeps its trace when it migrates with the mailbox", "[cluster]")
{
    TracedNodes nodes(1);
    Grains grains(1, 3);
    REQUIRE(grains.move(1, "node-2") == "");
    grains.flood(1, 0, 50, 100);
    grains.world.after(janus::milliseconds(200), [&] { grains.world.drain(1); });
    CHECK(grains.ask(1, 0) == "50");

    auto const spans = nodes.take_spans();
    std::string described;
    for (auto const& [id, span] : spans) {
        if (span.name.starts_with("handle")) {
            TracedNodes::Recorded const& ask = spans.at(span.parent_id);
            described += ask.name + " from " + std::to_string(ask.node);
            CHECK(ask.parent_id == 0);
            CHECK(span.node != 1);
            CHECK(ask.end >= span.end);
            CHECK(span.end - span.start >= janus::milliseconds(100)); // the handler sleeps
        }
    }
    CHECK(described == "ask PortMsg.Count from 0");
    CHECK(grains.finish() == "");
}

TEST_CASE("tracing breaks no invariant under faults, and repeats with the seed", "[cluster]")
{
    auto const span_ids_of = [](auto workload, std::uint64_t seed) {
        TracedNodes nodes(0.5);
        CHECK(workload(seed, std::nullopt, nullptr) == "");
        std::vector<std::uint64_t> ids;
        for (auto const& [id, span] : nodes.take_spans()) {
            ids.push_back(id);
        }
        CHECK(!ids.empty());
        return ids;
    };
    std::vector<std::uint64_t> const first = span_ids_of(run_posts, 1);
    if (!JANUS_SANITIZED) {
        CHECK(span_ids_of(run_posts, 1) == first);
        span_ids_of(run_workload, 1);
    }
}

} // namespace world_test
