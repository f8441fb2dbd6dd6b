#pragma once
// A simulated cluster for tests, with helpers that call and migrate its grains.

#include "roles/cluster_member.hpp"
#include "workload.hpp"

namespace world_test {

using janus::detail::Member;

struct Grains : Cluster {
    using Cluster::Cluster;
    ~Grains()
    {
        Tally::pause = 0;
        Tally::counted = nullptr;
    }

    std::int64_t serial = 0;

    // Asks the grain `key` from the node `from`. The number 0 reads the count without changing it.
    std::string ask(std::int64_t key, std::int64_t number, std::size_t from = 0)
    {
        return world.node(from).run([=] { return ask_port(janus::grain<Tally>(key), number); });
    }
    std::string move(std::int64_t key, janus::String node)
    {
        auto const moved = world.node(0).run(
            [=] { return janus::cluster::migrate(janus::grain<Tally>(key), node); });
        return moved.is_ok() ? "" : moved.error().name().to_std();
    }
    // Sends `count` messages without waiting. The grain takes `each` milliseconds per message.
    void flood(std::int64_t key, std::size_t from, std::int64_t count, std::int64_t each)
    {
        Tally::pause = each;
        for (auto const grain = world.node(from).grain<Tally>(key); count > 0; --count) {
            grain.send(PortMsg::Count{static_cast<std::int64_t>(from + 1) << 32 | ++serial, {}});
        }
    }
    std::int64_t hosted(std::size_t node)
    {
        return world.member(node).placement().hosted.counts()["world_test.Tally"];
    }
    std::size_t count(Member::Status status) { return world.store().membership().count(status); }
    std::int64_t now() { return clock.boot_nanoseconds() / 1'000'000; }
};

} // namespace world_test
