#include "plan.hpp"

#include <array>

#include <fmt/format.h>

namespace table_workload {

using janus::detail::fault_table;
using janus::detail::FaultKind;
using janus::detail::Replication;

Plan::Plan(std::uint64_t seed_number) : seed(seed_number)
{
    janus::detail::SeededRandom random(janus::detail::mixed(seed + 0x7AB1));
    auto const below = [&](std::uint64_t limit) {
        return janus::detail::mixed(random.next()) % limit;
    };
    nodes = below(2) == 0 ? 1 : 3;
    for (std::size_t feature = 0; feature < feature_count; ++feature) {
        features[feature] = below(2) == 0;
    }
    bool const allows_harsh_faults = below(3) != 0;
    set(Feature::expiry, below(4) == 0);
    set(Feature::kills, allows_harsh_faults && below(3) == 0);
    set(Feature::stalls, allows_harsh_faults && below(2) == 0);
    // In a cluster, a lease keeps other processes away.
    set(Feature::intruder, allows_harsh_faults && nodes == 1 && has(Feature::intruder));
    batch_time = janus::milliseconds(std::array{0, 2, 10, 40}[below(4)]);
    idle_timeout = below(2) == 0 ? janus::milliseconds(300) : janus::minutes(15);

    faults.always = true;
    for (FaultKind const& kind : fault_table()) {
        bool const is_possible = (allows_harsh_faults || kind.severity == FaultKind::mild) &&
                                 (nodes > 1 || kind.inject == nullptr);
        // These two let reads and commits overtake each other, and lose commits.
        bool const is_frequent = kind.name == "store" || kind.name == "failover";
        faults.set(kind.name, below(is_frequent ? 2 : 4) == 0 && is_possible);
    }
    bool const is_sharded = faults.has("shard");
    if (faults.has("failover")) {
        replication =
            is_sharded || below(2) == 0 ? Replication::synchronous : Replication::asynchronous;
    }
    set(Feature::transactions, !is_sharded && below(3) != 0);
    set(Feature::names, has(Feature::names) && has(Feature::transactions));
}

bool Plan::is_harsh() const
{
    return has(Feature::kills) || has(Feature::intruder) || has(Feature::stalls) ||
           std::ranges::any_of(fault_table(), [this](FaultKind const& kind) {
               return kind.severity == FaultKind::harsh && faults.has(kind.name);
           });
}

std::string Plan::to_text() const
{
    constexpr std::array<char const*, feature_count> names{
        "waits",        "sends",    "posts",    "keys",   "reminders", "tasks",
        "hooks",        "refusals", "panics",   "clears", "erasure",   "expiry",
        "transactions", "names",    "old_rows", "kills",  "stalls",    "intruder"};
    std::string text =
        fmt::format("nodes: {}; batches take {} ms; idle timeout: {} ms; features:", nodes,
                    batch_time.millis(), idle_timeout.millis());
    for (std::size_t feature = 0; feature < feature_count; ++feature) {
        text += features[feature] ? fmt::format(" {}", names[feature]) : "";
    }
    text += "; faults:";
    for (FaultKind const& kind : fault_table()) {
        text += faults.has(kind.name) ? fmt::format(" {}", kind.name) : "";
    }
    return text + (replication == Replication::asynchronous ? "; asynchronous standby" : "");
}

} // namespace table_workload
