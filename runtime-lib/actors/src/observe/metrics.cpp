#include "observe/metrics.hpp"

#include <algorithm>
#include <iterator>

#include "observe/exposition.hpp"

namespace janus::detail {

MetricLabel grain_type_label()
{
    return {.name = "type", .has_grain_types = true};
}

Metrics::Metrics(MetricWarning warn)
    : registry_{warn}, program_(warn),
      actor_turn_duration(registry_, "janus_actor_turn_duration_seconds",
                          "Time for which an actor or grain occupies a worker without a break.",
                          {grain_type_label()}),
      actor_crashes(registry_, "janus_actor_crashes_total", "Crashes of actors and grains.",
                    {grain_type_label()}),
      backpressure_waits(registry_, "janus_backpressure_waits_total",
                         "Times that a sender had to wait because of a full mailbox."),
      dead_letters(registry_, "janus_dead_letters_total",
                   "Messages that were dropped without being handled.",
                   {MetricLabel{"reason", {"gone", "full", "unhandled", "failed"}}}),
      refused_asks(registry_, "janus_refused_asks_total",
                   "Asks that this node has refused with Overloaded.",
                   {MetricLabel{"queue", {"mailbox", "store", "link"}}}),
      spans_dropped(registry_, "janus_spans_dropped_total", "Sampled spans that were lost.",
                    {MetricLabel{"reason", {"queue_full", "unavailable", "rejected"}}})
{}

void Metrics::enable(std::span<std::string_view const> grain_types)
{
    for (MetricFamily* const family : registry_.families) {
        family->enable(grain_types);
    }
}

std::vector<MetricValues> Metrics::values() const
{
    std::vector<MetricValues> all;
    for (MetricFamily const* const family : registry_.families) {
        all.push_back(family->values());
    }
    std::ranges::move(program_values(), std::back_inserter(all));
    return all;
}

std::string Metrics::text() const
{
    return exposition(values(), ExpositionFormat::classic);
}

} // namespace janus::detail
