#include "rebalancing/load_history.hpp"

#include <algorithm>
#include <functional>
#include <limits>

namespace janus::detail {

namespace {

// These are the time constants of the decay. A single grain gets few samples and needs a long
// history, whereas the load of the whole node can follow a change quickly.
constexpr Duration grain_memory = seconds(15);
constexpr Duration node_memory = seconds(4);
// These limits bound the memory, and the time for a plan.
constexpr std::size_t max_grains = 4'096;
constexpr std::size_t max_edges = 16'384;
// A single sample falls below this count after 45 s.
constexpr double min_count = 0.05;

constexpr NodeId unknown_node = std::numeric_limits<NodeId>::max();

double in_seconds(Duration time)
{
    return static_cast<double>(time.nanoseconds()) / 1e9;
}

template <class Map, class Weight> void keep_heaviest(Map& map, std::size_t limit, Weight weight_of)
{
    if (map.size() <= limit) {
        return;
    }
    std::vector<std::pair<double, typename Map::key_type>> weights;
    for (auto const& [key, value] : map) {
        weights.emplace_back(weight_of(value), key);
    }
    auto const first_dropped = weights.begin() + static_cast<std::ptrdiff_t>(limit);
    std::ranges::nth_element(weights, first_dropped, std::greater());
    std::for_each(first_dropped, weights.end(), [&](auto const& one) { map.erase(one.second); });
}

} // namespace

void LoadHistory::NodeTotals::add(TurnSample const& sample, double weight)
{
    (sample.other_node != 0 ? link_cpu_seconds : cpu_seconds) +=
        in_seconds(sample.cpu_time) * weight;
    remote_messages += sample.remote_messages * weight;
}

double LoadHistory::NodeTotals::decay(Duration time, Duration memory)
{
    double const factor = in_seconds(memory) / in_seconds(memory + time);
    period_seconds = period_seconds * factor + in_seconds(time);
    cpu_seconds *= factor;
    link_cpu_seconds *= factor;
    remote_messages *= factor;
    return factor;
}

// The turns of the links show only a part of what remote messages cost, because the network thread
// and the kernel do the rest.
double LoadHistory::NodeTotals::load() const
{
    double const remote = std::max(link_cpu_seconds, remote_messages * remote_message_cost);
    return period_seconds > 0 ? (cpu_seconds + remote) / period_seconds : 0;
}

void LoadHistory::add(std::span<TurnSample> samples, Duration time)
{
    age_ = age_ + time;
    recent_.decay(time, node_memory);
    double const factor = overall_.decay(time, grain_memory);
    for (auto& [generation, grain] : grains_) {
        grain.samples *= factor;
        grain.cpu_seconds *= factor;
        grain.taken.decay(factor);
    }
    for (auto& [ends, count] : edges_) {
        count.decay(factor);
    }
    std::erase_if(grains_, [](auto const& grain) { return grain.second.samples < min_count; });
    std::erase_if(edges_, [](auto const& edge) { return edge.second.sum < min_count; });

    for (TurnSample& sample : samples) {
        recent_.add(sample, static_cast<double>(sample.weight) * sample.load_factor);
        overall_.add(sample, sample.weight);
        add_to_grain(sample);
        add_to_edges(sample);
    }
    keep_heaviest(grains_, max_grains, [](GrainTotals const& grain) {
        return grain.cpu_seconds + grain.taken.sum * remote_message_cost;
    });
    keep_heaviest(edges_, max_edges, [](MessageCount const& count) { return count.sum; });
}

void LoadHistory::add_to_grain(TurnSample const& sample)
{
    // Some turns, such as those of a lookup, do not show where the grain is.
    bool const shows_host =
        sample.other_node != 0 || sample.type != nullptr || sample.messages_taken != 0;
    if (!sample.actor.is_grain() || (!shows_host && !grains_.contains(sample.actor.generation))) {
        return;
    }
    GrainTotals& grain = grains_[sample.actor.generation];
    if (shows_host && grain.host != sample.other_node) {
        grain = {};
        grain.host = sample.other_node;
    }
    if (sample.type != nullptr) {
        grain.type = sample.type;
        grain.is_movable = sample.is_movable;
    }
    grain.address = sample.actor;
    grain.samples += 1;
    grain.cpu_seconds += in_seconds(sample.cpu_time) * sample.weight;
    grain.taken.add(sample.messages_taken, sample.weight);
}

void LoadHistory::add_to_edges(TurnSample& sample)
{
    MessageParty const sender = sample.actor.is_grain()
                                    ? MessageParty{.grain = sample.actor.generation}
                                    : MessageParty{.node = sample.other_node};
    std::ranges::sort(sample.receivers);
    for (auto run = sample.receivers.begin(); run != sample.receivers.end();) {
        auto const end = std::upper_bound(run, sample.receivers.end(), *run);
        if (sender.grain != 0 || run->grain != 0) {
            edges_[{sender, *run}].add(static_cast<double>(end - run), sample.weight);
        }
        run = end;
    }
}

void LoadHistory::set_host(Address grain, NodeId host)
{
    if (auto const found = grains_.find(grain.generation); found != grains_.end()) {
        found->second.host = host;
    }
}

void LoadHistory::forget_origin(NodeId node)
{
    MessageParty const origin{.node = node};
    auto edge = edges_.lower_bound({origin, MessageParty()});
    while (node != unknown_node && edge != edges_.end() && edge->first.first == origin) {
        MessageCount& kept = edges_[{MessageParty{.node = unknown_node}, edge->first.second}];
        kept.sum += edge->second.sum;
        kept.variance += edge->second.variance;
        edge = edges_.erase(edge);
    }
}

double LoadHistory::per_second() const
{
    double const total = overall_.load() * overall_.period_seconds;
    return total > 0 ? recent_.load() / total : 0;
}

} // namespace janus::detail
