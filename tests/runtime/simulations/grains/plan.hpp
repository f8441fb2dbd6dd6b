#pragma once
// A Plan says which features of grains one seed combines, and which faults it injects.

#include <array>
#include <bitset>
#include <cstdint>
#include <string>

#include <janus/grain.hpp>

#include "sim/faults/sim_faults.hpp"

namespace grain_workload {

/// The first six features are the parts of a grain.
enum class Feature : std::uint8_t {
    reminders,
    expiry,
    posts,
    keys,
    sessions,
    queries,
    refusals,
    panics,
    kills,
    schedules,
    timers,
    tasks,
    sends,
    asks,
    erasure,
    hooks,
    small_mailboxes,
    small_outboxes,
    large_states,
    overload,
    poison,
    workflows,
    browsers,
    upgrade,
};
inline constexpr std::size_t part_count = 6;
inline constexpr std::size_t feature_count = static_cast<std::size_t>(Feature::upgrade) + 1;

/// What happens to a grain at the start of a run, while it uses the two parts of the plan.
enum class Event : std::uint8_t { crash, erase, expiry, hibernation, migration };
inline constexpr std::size_t event_count = 5;

/// This many consecutive seeds take every pair of parts through every event.
inline constexpr std::uint64_t crossing_count = part_count * (part_count - 1) / 2 * event_count;

// The key of a grain selects its type. Grains below `first_lazy_grain` are stored after every
// turn, and the next ones by `Plan::lazy_persist`. The collector gets the posts of expiring grains,
// and never expires itself.
inline constexpr std::int64_t first_lazy_grain = 4;
inline constexpr std::int64_t collector_grain = 6;
inline constexpr std::int64_t grain_count = 7;

// These times are short, so that a run passes each of them several times.
inline constexpr janus::Duration expiry_time = janus::seconds(4);
inline constexpr janus::Duration key_retention = janus::seconds(10);
inline constexpr janus::Duration usual_idle_timeout = janus::seconds(3);

struct Plan {
    /// With `is_pair_only`, the plan has only the features and faults that its crossing needs.
    Plan(std::uint64_t seed_number, bool is_pair_only);

    bool has(Feature feature) const { return features[static_cast<std::size_t>(feature)]; }
    void set(Feature feature, bool is_used = true)
    {
        features[static_cast<std::size_t>(feature)] = is_used;
    }
    janus::Persist persist_of(std::int64_t grain) const;
    bool expires(std::int64_t grain) const;
    /// Returns whether a fault may end or evict a node.
    bool may_lose_nodes() const;
    /// Returns whether an activation or a message may be lost without a panic of its own.
    bool is_lossy() const;
    /// Returns whether nothing but the grains' own work takes noticeable time.
    bool is_calm() const;
    std::string to_text() const;

    std::uint64_t seed;
    bool has_load;
    std::array<Feature, 2> pair{};
    Event event{};
    std::bitset<feature_count> features;
    std::size_t nodes = 1;
    janus::detail::FaultKinds faults;
    janus::Persist lazy_persist = janus::Persist::interval;
    janus::MailboxPolicy policy = janus::MailboxPolicy::suspend;
    janus::Duration idle_timeout = usual_idle_timeout;

private:
    void draw_features();
    void add_crossing();
};

} // namespace grain_workload
