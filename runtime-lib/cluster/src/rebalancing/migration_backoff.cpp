#include "rebalancing/migration_backoff.hpp"

#include <algorithm>

namespace janus::detail {

namespace {

// The first delay is short, because a grain may also return while a cluster finds its balance.
constexpr Duration min_departure_delay = seconds(30);
constexpr Duration max_departure_delay = minutes(60);
constexpr std::int64_t departure_delay_factor = 4;
// A grain that is passed around the nodes returns within this time, plus the delays on its way.
constexpr Duration max_return_time = minutes(5);

} // namespace

bool MigrationBackoff::allows(std::uint32_t grain, Duration now) const
{
    auto const found = last_departures_.find(grain);
    return found == last_departures_.end() || now >= found->second.time + found->second.delay;
}

void MigrationBackoff::record(std::uint32_t grain, Duration now)
{
    auto const [entry, is_first] = last_departures_.try_emplace(grain);
    Departure& last = entry->second;
    last.time = now;
    if (!is_first) {
        last.delay = std::clamp(last.delay * departure_delay_factor, min_departure_delay,
                                max_departure_delay);
    }
}

void MigrationBackoff::forget_settled(Duration now)
{
    std::erase_if(last_departures_, [now](auto const& entry) {
        Departure const& last = entry.second;
        return now >= last.time + last.delay * departure_delay_factor + max_return_time;
    });
}

} // namespace janus::detail
