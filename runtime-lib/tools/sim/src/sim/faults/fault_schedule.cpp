#include "sim/faults/fault_schedule.hpp"

#include <algorithm>

namespace janus::detail {

namespace {

// The seed of a fault is small, so that the command that reproduces a failure is short.
constexpr std::uint64_t fault_seeds = 10'000;

// Returns a time within 1 ms to 64 ms of `time`. The short distances hit the gap between a commit
// and its reply, and the long ones let a slow fault, such as a drain, begin beforehand.
Duration time_close_to(Duration time, SeededRandom& random)
{
    std::int64_t const distance = std::int64_t{1} << random.below(1 + random.below(7));
    auto const offset = static_cast<std::int64_t>(random.below(std::uint64_t(2 * distance)));
    return milliseconds(std::max<std::int64_t>(0, time.millis() - distance + offset));
}

} // namespace

FaultSchedule plan_faults(FaultKinds const& armed, std::uint64_t seed)
{
    FaultSchedule schedule;
    SeededRandom seeds_of_kinds(mixed(seed + 0xC1));
    for (FaultKind const& kind : fault_table()) {
        SeededRandom random(mixed(seeds_of_kinds.next()));
        if (kind.inject == nullptr || !armed.has(kind.name)) {
            continue;
        }
        for (std::uint64_t left = 1 + random.below(kind.max_count); left > 0; --left) {
            // Most faults come early, because most runs are short.
            std::uint64_t const max_delay = 30'000U >> (left == 1 ? 1 : random.below(12));
            Duration const time = milliseconds(static_cast<std::int64_t>(random.below(max_delay)));
            schedule.push_back({time, &kind, random.below(fault_seeds)});
        }
    }
    std::ranges::stable_sort(schedule, {}, &ScheduledFault::time);
    return schedule;
}

FaultSchedule aim_faults(FaultKinds const& armed, std::uint64_t seed,
                         std::vector<Duration> const& busy_times)
{
    FaultSchedule schedule = plan_faults(armed, seed);
    for (ScheduledFault& fault : schedule) {
        SeededRandom random(mixed(seed + mixed(fault.seed)));
        // Some faults keep their times, to hit a program that an earlier fault has delayed.
        if (!busy_times.empty() && random.below(4) != 0) {
            fault.time = time_close_to(busy_times[random.below(busy_times.size())], random);
        }
    }
    std::ranges::stable_sort(schedule, {}, &ScheduledFault::time);
    return schedule;
}

FaultSchedule aim_handler_crashes(std::uint64_t seed, StepCounts const& counts)
{
    // Each crash costs the test a retry, and the test must end within its time limit.
    constexpr std::uint64_t max_crashes = 16;
    FaultSchedule schedule;
    std::vector<std::pair<std::uint64_t, std::uint64_t>> sites(counts.begin(), counts.end());
    SeededRandom random(mixed(seed + 0x477));
    std::uint64_t const limit = std::min<std::uint64_t>(max_crashes, 1 + sites.size() / 2);
    for (std::uint64_t left = 1 + random.below(limit); left > 0 && !sites.empty(); --left) {
        auto const chosen = sites.begin() + static_cast<std::ptrdiff_t>(random.below(sites.size()));
        HandlerStep const step{chosen->first, 1 + random.below(chosen->second)};
        schedule.push_back({{}, find_fault_kind("crash"), 0, step});
        sites.erase(chosen);
    }
    return schedule;
}

} // namespace janus::detail
