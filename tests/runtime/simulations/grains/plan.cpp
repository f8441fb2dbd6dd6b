#include "plan.hpp"

#include <vector>

#include <fmt/format.h>

#include "sim/faults/sim_faults.hpp"

namespace grain_workload {

using janus::Persist;
using janus::detail::fault_table;
using janus::detail::FaultKind;

Plan::Plan(std::uint64_t seed_number, bool is_pair_only)
    : seed(seed_number), has_load(!is_pair_only)
{
    faults.always = true;
    if (has_load) {
        draw_features();
    }
    add_crossing();
    if (nodes > 1 && has(Feature::poison)) {
        faults.set("deactivate", false); // a run with this fault has no quarantine
    } else if (nodes == 1) {
        set(Feature::poison, false); // a simulated node restarts only in a cluster
        set(Feature::upgrade, false);
        for (FaultKind const& kind : fault_table()) {
            faults.set(kind.name, faults.has(kind.name) && kind.inject == nullptr);
        }
    }
}

void Plan::draw_features()
{
    janus::detail::SeededRandom random(janus::detail::mixed(seed + 0x6A17));
    auto const below = [&](std::uint64_t limit) {
        return janus::detail::mixed(random.next()) % limit;
    };
    std::uint64_t const quarters = 1 + below(3);
    for (std::size_t feature = 0; feature <= static_cast<std::size_t>(Feature::poison); ++feature) {
        features[feature] = below(4) < quarters;
    }
    // These features are rarer, because they excuse lost messages or take long.
    set(Feature::kills, below(4) == 0);
    set(Feature::overload, below(4) == 0);
    set(Feature::poison, below(8) == 0);
    nodes = below(2) == 0 ? 1 : 3;
    std::uint64_t const severity = below(4);
    for (FaultKind const& kind : fault_table()) {
        bool const is_allowed = severity > (kind.severity == FaultKind::mild ? 0U : 1U);
        faults.set(kind.name, is_allowed && below(3) == 0);
    }
    lazy_persist = below(3) == 0 ? Persist::never : Persist::interval;
    if (has(Feature::small_mailboxes) && below(3) == 0) {
        policy = below(2) == 0 ? janus::MailboxPolicy::reject : janus::MailboxPolicy::drop_oldest;
    }
    // A deactivation ends a pause for backpressure, so only a long timeout shows a deadlock.
    idle_timeout =
        std::array{janus::milliseconds(300), usual_idle_timeout, janus::minutes(15)}[below(3)];
    set(Feature::workflows, below(2) == 0);
    set(Feature::browsers, below(3) == 0);
    set(Feature::upgrade, below(3) == 0);
}

void Plan::add_crossing()
{
    std::vector<std::array<Feature, 2>> pairs;
    for (std::size_t second = 1; second < part_count; ++second) {
        for (std::size_t first = 0; first < second; ++first) {
            pairs.push_back({static_cast<Feature>(first), static_cast<Feature>(second)});
        }
    }
    pair = pairs.at(seed % crossing_count / event_count);
    event = static_cast<Event>(seed % event_count);
    set(pair[0]);
    set(pair[1]);
    if (event == Event::expiry) {
        set(Feature::expiry);
    } else if (event == Event::migration) {
        nodes = 3;
        faults.set("deactivate", false);
        idle_timeout = std::max(idle_timeout, usual_idle_timeout);
    } else if (event == Event::hibernation) {
        // The fault `wake` brings memory pressure. A session hibernates only outside a cluster.
        faults.set("wake", true);
        faults.set("deactivate", false);
        idle_timeout = std::max(idle_timeout, usual_idle_timeout);
        nodes = has(Feature::sessions) ? 1 : nodes;
    }
}

Persist Plan::persist_of(std::int64_t grain) const
{
    return grain < first_lazy_grain || grain == collector_grain ? Persist::turn : lazy_persist;
}

bool Plan::expires(std::int64_t grain) const
{
    return has(Feature::expiry) && grain != collector_grain && persist_of(grain) != Persist::never;
}

bool Plan::is_lossy() const
{
    return has(Feature::kills) || has(Feature::poison) || may_lose_nodes();
}

bool Plan::may_lose_nodes() const
{
    return has(Feature::upgrade) ||
           std::ranges::any_of(fault_table(), [this](FaultKind const& kind) {
               return kind.severity == FaultKind::harsh && kind.inject != nullptr &&
                      faults.has(kind.name);
           });
}

bool Plan::is_calm() const
{
    return !is_lossy() &&
           std::ranges::none_of(std::array{"store", "refuse", "net", "freeze", "migrate"},
                                [this](char const* name) { return faults.has(name); });
}

std::string Plan::to_text() const
{
    constexpr std::array<char const*, feature_count> names{
        "reminders",    "expiry",   "posts",   "keys",      "sessions",        "queries",
        "refusals",     "panics",   "kills",   "schedules", "timers",          "tasks",
        "sends",        "asks",     "erasure", "hooks",     "small_mailboxes", "small_outboxes",
        "large_states", "overload", "poison",  "workflows", "browsers",        "upgrade"};
    constexpr std::array events{"a crash", "erase", "expiry", "hibernation", "migration"};
    constexpr std::array modes{"turn", "interval", "none"};
    constexpr std::array policies{"suspend", "reject", "drop_new", "drop_oldest"};
    auto const index = [](auto value) { return static_cast<std::size_t>(value); };
    std::string text =
        fmt::format("{} and {} through {}; nodes: {}; lazy grains: {}; mailboxes: {}; features:",
                    names[index(pair[0])], names[index(pair[1])], events[index(event)], nodes,
                    modes[index(lazy_persist)], policies[index(policy)]);
    for (std::size_t feature = 0; feature < feature_count; ++feature) {
        text += features[feature] ? fmt::format(" {}", names[feature]) : "";
    }
    text += "; faults:";
    for (FaultKind const& kind : fault_table()) {
        text += faults.has(kind.name) ? fmt::format(" {}", kind.name) : "";
    }
    return text;
}

} // namespace grain_workload
