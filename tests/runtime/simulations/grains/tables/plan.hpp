#pragma once
// A Plan says what the grains of one seed do with their tables, and which faults they meet.

#include <bitset>
#include <cstdint>
#include <string>

#include "sim/database/model_store.hpp"
#include "sim/faults/sim_faults.hpp"

namespace table_workload {

using janus::Duration;

enum class Feature : std::uint8_t {
    waits, ///< A turn sleeps, saves or asks between two uses of a table.
    sends,
    posts,
    keys,
    reminders,
    tasks,
    hooks,
    refusals,
    panics,
    clears,
    erasure,
    expiry,
    transactions,
    names,    ///< The store refuses some commits because of a unique index.
    old_rows, ///< The store begins with rows that have a map in place of one of the tables.
    // These three are faults that the workload aims at grains that are reading.
    kills,
    stalls,
    intruder, ///< Another process replaces the row and the entries of an active grain.
};
inline constexpr std::size_t feature_count = static_cast<std::size_t>(Feature::intruder) + 1;

inline constexpr std::int64_t shelf_count = 3;
/// This is shorter than some pauses of the load.
inline constexpr Duration expiry_time = janus::seconds(2);

struct Plan {
    explicit Plan(std::uint64_t seed_number);

    bool has(Feature feature) const { return features[static_cast<std::size_t>(feature)]; }
    void set(Feature feature, bool is_used)
    {
        features[static_cast<std::size_t>(feature)] = is_used;
    }
    /// Returns whether a call may fail although its handler would succeed.
    bool is_harsh() const;
    std::string to_text() const;

    std::uint64_t seed;
    std::size_t nodes = 1;
    std::bitset<feature_count> features;
    janus::detail::FaultKinds faults;
    janus::detail::Replication replication = janus::detail::Replication::none;
    Duration batch_time; ///< The store takes this long for each batch of requests.
    Duration idle_timeout;
};

} // namespace table_workload
