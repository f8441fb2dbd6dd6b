#include "plan.hpp"

#include <array>

#include <fmt/format.h>

namespace transaction_workload {

using janus::detail::fault_table;
using janus::detail::FaultKind;
using janus::detail::Replication;

namespace {

// The period is a multiple of 3, so that no seed with a script is calm.
Script script_of(std::uint64_t seed)
{
    switch (seed % 99) {
    case 25:
        return Script::lost_guest;
    case 26:
        return Script::outdated_request;
    default:
        return Script::none;
    }
}

} // namespace

Plan::Plan(std::uint64_t seed_number) : seed(seed_number), script(script_of(seed_number))
{
    if (has_script()) {
        bool const fails_over = script == Script::outdated_request;
        nodes = fails_over ? 2 : 3;
        replication = fails_over ? Replication::asynchronous : Replication::none;
        idle_timeout = janus::minutes(15);
        return;
    }
    janus::detail::SeededRandom random(janus::detail::mixed(seed + 0x7A17));
    auto const below = [&](std::uint64_t limit) {
        return janus::detail::mixed(random.next()) % limit;
    };
    nodes = below(4) == 0 ? 1 : 3;
    for (std::size_t feature = 0; feature < feature_count; ++feature) {
        features[feature] = below(2) == 0;
    }
    set(Feature::upgrade, nodes > 1 && !is_calm() && below(4) == 0);
    set(Feature::kills, !is_calm() && below(3) == 0);
    set(Feature::stalls, !is_calm() && below(3) != 0);
    commit_time = janus::milliseconds(std::array{0, 2, 10, 40}[below(4)]);
    idle_timeout = below(2) == 0 ? janus::milliseconds(300) : janus::minutes(15);

    faults.always = true;
    for (FaultKind const& kind : fault_table()) {
        bool const is_possible = !is_calm() && (nodes > 1 || kind.inject == nullptr);
        faults.set(kind.name, below(kind.name == "failover" ? 3 : 4) == 0 && is_possible);
    }
    faults.set("shard", false); // a sharded store refuses transactions
    if (faults.has("failover")) {
        replication = below(2) == 0 ? Replication::synchronous : Replication::asynchronous;
    }
}

std::string Plan::to_text() const
{
    constexpr std::array<char const*, feature_count> names{
        "waits",  "posts", "sends",        "reminders",     "steps",   "erasure", "names",
        "panics", "hooks", "large_states", "hot_initiator", "upgrade", "kills",   "stalls"};
    std::string text =
        fmt::format("nodes: {}; commits take {} ms; idle timeout: {} ms; features:", nodes,
                    commit_time.millis(), idle_timeout.millis());
    for (std::size_t feature = 0; feature < feature_count; ++feature) {
        text += features[feature] ? fmt::format(" {}", names[feature]) : "";
    }
    text += "; faults:";
    for (FaultKind const& kind : fault_table()) {
        text += faults.has(kind.name) ? fmt::format(" {}", kind.name) : "";
    }
    text += has_script() ? " those of a script" : "";
    return text + (replication == Replication::asynchronous ? "; asynchronous standby" : "");
}

} // namespace transaction_workload
