#include "rebalancing/load_estimate.hpp"

#include <algorithm>
#include <cmath>
#include <optional>

namespace janus::detail {

namespace {

// A preference for the target is certain beyond this many standard deviations. The number is high
// because every exchange tests thousands of grains.
constexpr double deviations_for_target = 3;
// The messages from local actors count if they exceed this many standard deviations.
constexpr double deviations_for_actors = 2;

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
