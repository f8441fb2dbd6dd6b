// LoadHistory adds weighted samples to exponentially decaying totals. Estimator turns those totals
// into a LoadGraph, and discounts what may be sampling error.

#include "rebalancing/load_history.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>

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

// -- estimates of the load

namespace {

// A preference for the target is certain beyond this many standard deviations. The number is high
// because every exchange tests thousands of grains.
constexpr double deviations_for_target = 3;
// The messages from local actors count if they exceed this many standard deviations.
constexpr double deviations_for_actors = 2;

// Implements `estimate_load`.
class Estimator {
public:
    Estimator(LoadHistory const& history, NodeId target) : history_(history), target_(target) {}

    LoadEstimate run(std::function<bool(GrainType const&)> const& can_host)
    {
        for (auto const& [generation, grain] : history_.grains()) {
            if (grain.host == 0) {
                indices_[generation] = estimate_.addresses.size();
                estimate_.addresses.push_back(grain.address);
                estimate_.graph.grains.push_back(
                    {.load = grain.cpu_seconds * scale_,
                     .is_movable = grain.is_movable && can_host(*grain.type)});
                errors_.push_back({grain.taken, grain.taken.variance + grain.taken.sum});
            }
        }
        for (auto const& [ends, count] : history_.edges()) {
            add_edge(ends.first, ends.second, count);
        }
        for (auto const& [ends, messages] : between_grains_) {
            estimate_.graph.edges.push_back({ends.first, ends.second, messages});
            errors_[ends.first].messages_with_grains += messages;
            errors_[ends.second].messages_with_grains += messages;
        }
        for (std::size_t grain = 0; grain < errors_.size(); ++grain) {
            allow_for_errors(estimate_.graph.grains[grain], errors_[grain]);
        }
        return std::move(estimate_);
    }

private:
    struct Errors {
        // The sends of plain actors are not sampled, because that would slow down every local
        // message. They are what remains of the messages taken after all known senders.
        MessageCount from_actors;
        // The variance of the difference between the messages with the target and with this node.
        // It includes chance in the traffic itself, for which a count is its own variance.
        double preference_variance;
        double messages_with_grains = 0; // on this node, per second
    };

    std::optional<std::size_t> index_of(MessageParty party) const
    {
        auto const found = indices_.find(party.grain);
        return found != indices_.end() ? std::optional(found->second) : std::nullopt;
    }

    // A grain without samples counts as local, which can only prevent a migration.
    NodeId node_of(MessageParty party) const
    {
        auto const grain = history_.grains().find(party.grain);
        return grain != history_.grains().end() ? grain->second.host : party.node;
    }

    void add_messages(std::size_t grain, NodeId node, MessageCount count)
    {
        LoadGraph::Vertex& vertex = estimate_.graph.grains[grain];
        (node == 0         ? vertex.source_messages
         : node == target_ ? vertex.target_messages
                           : vertex.other_messages) += count.sum * scale_;
    }

    void add_edge(MessageParty sender, MessageParty receiver, MessageCount count)
    {
        std::optional<std::size_t> const from = index_of(sender);
        std::optional<std::size_t> const to = index_of(receiver);
        if (from) {
            errors_[*from].preference_variance += count.variance + count.sum;
        }
        if (to) {
            Errors& errors = errors_[*to];
            errors.from_actors.sum -= count.sum;
            errors.from_actors.variance += count.variance;
            // An error in the messages from the target also changes `from_actors`, so it doubles.
            errors.preference_variance += count.variance * (node_of(sender) == target_ ? 4 : 1);
        }
        if (from && to) {
            if (*from != *to) {
                between_grains_[std::minmax(*from, *to)] += count.sum * scale_;
            }
        } else if (from) {
            add_messages(*from, node_of(receiver), count);
        } else if (to) {
            add_messages(*to, node_of(sender), count);
        }
    }

    void allow_for_errors(LoadGraph::Vertex& grain, Errors const& errors) const
    {
        MessageCount const from_actors = errors.from_actors;
        if (from_actors.sum > deviations_for_actors * std::sqrt(from_actors.variance)) {
            grain.source_messages += from_actors.sum * scale_;
        }
        double const error = deviations_for_target * std::sqrt(errors.preference_variance) * scale_;
        if (grain.target_messages < grain.source_messages + errors.messages_with_grains + error) {
            double const doubtful = std::min(grain.target_messages, error);
            grain.target_messages -= doubtful;
            grain.other_messages += doubtful;
        }
    }

    LoadHistory const& history_;
    NodeId const target_;
    double const scale_ = history_.per_second();
    LoadEstimate estimate_;
    std::map<std::uint32_t, std::size_t> indices_; // of the hosted grains, by generation
    std::vector<Errors> errors_;
    std::map<std::pair<std::size_t, std::size_t>, double> between_grains_;
};

} // namespace

LoadEstimate estimate_load(LoadHistory const& history, NodeId target,
                           std::function<bool(GrainType const&)> const& can_host)
{
    return Estimator(history, target).run(can_host);
}

} // namespace janus::detail
