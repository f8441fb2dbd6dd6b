#pragma once
// A Plan says what the transactions of one seed do, and which faults they meet.

#include <bitset>
#include <cstdint>
#include <string>

#include "sim/database/model_store.hpp"
#include "sim/faults/sim_faults.hpp"

namespace transaction_workload {

using janus::Duration;

enum class Feature : std::uint8_t {
    waits,
    posts,
    sends,
    reminders,
    steps,
    erasure,
    names,
    panics,
    hooks,
    large_states,
    hot_initiator,
    upgrade,
    // These two are faults that the workload aims at the grains of running transactions.
    kills,
    stalls,
};
inline constexpr std::size_t feature_count = static_cast<std::size_t>(Feature::stalls) + 1;

/// Names a fixed sequence of calls and faults that replaces the random load; see scripts.cpp.
enum class Script : std::uint8_t { none, lost_guest, outdated_request };

/// So few accounts take part in transactions that most of them conflict.
inline constexpr std::int64_t account_count = 4;
/// This further account is never held, so it receives effects and replies to asks at once.
inline constexpr std::int64_t bystander = account_count;

struct Plan {
    explicit Plan(std::uint64_t seed_number);

    bool has(Feature feature) const { return features[static_cast<std::size_t>(feature)]; }
    void set(Feature feature, bool is_used)
    {
        features[static_cast<std::size_t>(feature)] = is_used;
    }
    /// Returns whether the run has neither faults nor a hold limit, so that a deadlock shows.
    bool is_calm() const { return seed % 3 == 0; }
    bool has_script() const { return script != Script::none; }
    std::string to_text() const;

    std::uint64_t seed;
    Script script;
    std::size_t nodes = 1;
    std::bitset<feature_count> features;
    janus::detail::FaultKinds faults;
    janus::detail::Replication replication = janus::detail::Replication::none;
    Duration commit_time;
    Duration idle_timeout;
};

} // namespace transaction_workload
