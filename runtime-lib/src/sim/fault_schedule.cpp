#include "sim/fault_schedule.hpp"

#include <algorithm>

namespace janus::detail {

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
            schedule.push_back({time, &kind, mixed(random.next())});
        }
    }
    std::ranges::stable_sort(schedule, {},
                             [](ScheduledFault const& fault) { return fault.time.millis(); });
    return schedule;
}

} // namespace janus::detail
