#include "rebalancing/load_meter.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "peer/cluster_metrics.hpp"

namespace janus::detail {

Duration LoadMeter::now() const
{
    return nanoseconds(placement_.host.runtime().elapsed_nanoseconds());
}

void LoadMeter::update()
{
    Runtime& runtime = placement_.host.runtime();
    auto const membership = placement_.membership();
    bool const is_needed =
        membership->count(Member::active) > 1 && !membership->settings.is_rebalancing_paused;
    bool const was_sampling = runtime.turn_samples.exchange(is_needed ? &samples_ : nullptr);
    if (is_needed && was_sampling) {
        std::vector<TurnSample> samples = samples_.take();
        Duration const time = now();
        history_.add(samples, time - std::exchange(updated_at_, time));
        report_saturated_grains();
    } else {
        restart();
    }
    runtime.get<ClusterMetrics>().load.set(history_.load());
}

void LoadMeter::restart()
{
    samples_.take();
    history_ = {};
    updated_at_ = now();
}

NodeLoad LoadMeter::node_load() const
{
    // A simulated node has no workers.
    std::size_t const workers = placement_.host.runtime().worker_count();
    return {history_.load(), static_cast<double>(std::max<std::size_t>(workers, 1))};
}

bool LoadMeter::is_heavy(Address grain) const
{
    constexpr double min_samples = 8; // fewer can be chance
    auto const found = history_.grains().find(grain.generation);
    if (found == history_.grains().end() || found->second.samples < min_samples) {
        return false;
    }
    double const total = found->second.cpu_seconds + found->second.taken.sum * remote_message_cost;
    return total * history_.per_second() > migration_load;
}

// A grain runs on one core at a time, so no placement can give it more.
void LoadMeter::report_saturated_grains()
{
    constexpr double saturated_load = 0.9;
    constexpr Duration min_age = seconds(10); // a shorter peak is not worth a warning
    if (history_.age() < min_age || history_.load() < saturated_load) {
        return;
    }
    for (auto const& [generation, grain] : history_.grains()) {
        if (grain.host == 0 && grain.type != nullptr &&
            grain.cpu_seconds * history_.per_second() >= saturated_load) {
            placement_.host.report_once(
                LogLevel::warning,
                fmt::format("{}{} keeps a core busy, and rebalancing cannot give a grain more than "
                            "that; divide its work among several grains",
                            shown_name(grain.type->name),
                            grain.type->key_text(placement_.host.name_of(generation).key)));
        }
    }
}

} // namespace janus::detail
