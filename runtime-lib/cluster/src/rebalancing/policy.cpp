// Plans greedily. Each pass ranks single grains and clusters of grains by their gain, and adds
// those that still gain after the better ones have been added.

#include "rebalancing/policy.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// A candidate must save this share of its own load, so that noise does not move it back and forth.
constexpr double margin = 0.1;
// Two grains belong to one cluster if they exchange this share of the messages of either.
constexpr double min_cluster_share = 0.2;
// A further pass lets grains follow those that the previous pass has chosen.
constexpr int max_passes = 3;

// The grains that migrate together.
using Candidate = std::vector<std::size_t>;

// Implements `plan_migrations`.
class Planner {
public:
    Planner(LoadGraph const& graph, NodeLoad source, NodeLoad target)
        : grains_(graph.grains), source_(source), target_(target), neighbours_(grains_.size()),
          places_(grains_.size(), Place::source)
    {
        double explained_load = 0;
        for (LoadGraph::Vertex const& grain : grains_) {
            explained_load +=
                grain.load + remote_message_cost * (grain.target_messages + grain.other_messages);
            messages_.push_back(grain.source_messages + grain.target_messages +
                                grain.other_messages);
        }
        if (explained_load > 0) {
            indirect_share_ = std::max(source.load / explained_load - 1, 0.0);
        }
        for (auto const& [first, second, messages] : graph.edges) {
            JANUS_ASSERT(first != second && std::max(first, second) < grains_.size());
            neighbours_[first].push_back({second, messages});
            neighbours_[second].push_back({first, messages});
            messages_[first] += messages;
            messages_[second] += messages;
        }
    }

    MigrationPlan run()
    {
        for (int pass = 0; pass < max_passes; ++pass) {
            std::size_t const before = plan_.grains.size();
            for (Candidate const& candidate : ranked_candidates()) {
                add_if_worthwhile(candidate);
            }
            if (plan_.grains.size() == before) {
                break;
            }
        }
        return plan_;
    }

private:
    enum class Place : std::uint8_t { source, candidate, target };
    struct Neighbour {
        std::size_t grain;
        double messages;
    };
    struct Effect {
        double source_change;
        double target_change;
        double indirect_load; // what may follow the candidate without being measured as its own
        double own_load; // including the messages to and from other grains, as if they were remote
        double gain;     // the saving beyond the margin, in cores
    };

    bool is_available(std::size_t grain) const
    {
        return grains_[grain].is_movable && places_[grain] == Place::source;
    }

    // Returns the cluster of `first`, and marks its grains in `is_clustered`.
    Candidate cluster_of(std::size_t first, std::vector<bool>& is_clustered) const
    {
        Candidate cluster{first};
        is_clustered[first] = true;
        for (std::size_t next = 0; next < cluster.size(); ++next) {
            std::size_t const member = cluster[next];
            for (auto const& [grain, messages] : neighbours_[member]) {
                if (!is_clustered[grain] && is_available(grain) &&
                    messages >= min_cluster_share * std::min(messages_[member], messages_[grain])) {
                    is_clustered[grain] = true;
                    cluster.push_back(grain);
                }
            }
        }
        return cluster;
    }

    // Returns the single grains and the clusters that would gain now, the best first.
    std::vector<Candidate> ranked_candidates()
    {
        std::vector<std::pair<double, Candidate>> ranked;
        auto const rank = [&](Candidate candidate) {
            if (double const gain = effect_of(candidate).gain; gain > 0) {
                ranked.emplace_back(gain, std::move(candidate));
            }
        };
        std::vector<bool> is_clustered(grains_.size());
        for (std::size_t grain = 0; grain < grains_.size(); ++grain) {
            if (!is_available(grain)) {
                continue;
            }
            rank({grain});
            if (!is_clustered[grain]) {
                if (Candidate cluster = cluster_of(grain, is_clustered); cluster.size() > 1) {
                    rank(std::move(cluster));
                }
            }
        }
        std::ranges::sort(ranked, std::greater());
        std::vector<Candidate> candidates;
        for (auto& [gain, candidate] : ranked) {
            candidates.push_back(std::move(candidate));
        }
        return candidates;
    }

    void set_place(Candidate const& candidate, Place place)
    {
        for (std::size_t const grain : candidate) {
            places_[grain] = place;
        }
    }

    // Returns the candidate as if it were one grain.
    LoadGraph::Vertex merge(Candidate const& candidate)
    {
        LoadGraph::Vertex sum;
        set_place(candidate, Place::candidate);
        for (std::size_t const member : candidate) {
            sum.load += grains_[member].load;
            sum.source_messages += grains_[member].source_messages;
            sum.target_messages += grains_[member].target_messages;
            sum.other_messages += grains_[member].other_messages;
            for (auto const& [grain, messages] : neighbours_[member]) {
                sum.source_messages += places_[grain] == Place::source ? messages : 0;
                sum.target_messages += places_[grain] == Place::target ? messages : 0;
            }
        }
        set_place(candidate, Place::source);
        return sum;
    }

    Effect effect_of(Candidate const& candidate)
    {
        LoadGraph::Vertex const sum = merge(candidate);
        // The messages with the source become remote, and those with the target become local.
        double const for_both = remote_message_cost * (sum.source_messages - sum.target_messages);
        double const moved = sum.load + remote_message_cost * sum.other_messages;
        Effect effect{for_both - moved, for_both + moved, indirect_share_ * moved,
                      moved + remote_message_cost * (sum.source_messages + sum.target_messages), 0};
        auto const saving_of = [](NodeLoad node, double change) {
            double const after = std::max(node.load + change, 0.0);
            return (node.load * node.load - after * after) / node.cores;
        };
        // The division turns the saving into a load, which can be compared with the margin.
        double const saving =
            (saving_of(source_, effect.source_change) + saving_of(target_, effect.target_change)) /
            (source_.load / source_.cores + target_.load / target_.cores + migration_load);
        effect.gain = saving - margin * effect.own_load -
                      migration_load * static_cast<double>(candidate.size());
        return effect;
    }

    // The gain is computed again, because the candidates before this one have changed the loads.
    // Their indirect load counts as moved, because a plan that moves too little is completed by the
    // next one, whereas a plan that moves too much is reversed.
    void add_if_worthwhile(Candidate const& candidate)
    {
        if (plan_.grains.size() + candidate.size() > max_planned_migrations ||
            !std::ranges::all_of(candidate, [this](auto grain) { return is_available(grain); })) {
            return;
        }
        Effect const effect = effect_of(candidate);
        if (effect.gain <= 0) {
            return;
        }
        set_place(candidate, Place::target);
        source_.load = std::max(source_.load + effect.source_change - effect.indirect_load, 0.0);
        target_.load = std::max(target_.load + effect.target_change + effect.indirect_load, 0.0);
        plan_.grains.insert(plan_.grains.end(), candidate.begin(), candidate.end());
        plan_.load += effect.own_load + effect.indirect_load;
    }

    std::vector<LoadGraph::Vertex> const& grains_;
    NodeLoad source_; // after the migrations in `plan_`, like `target_` and `places_`
    NodeLoad target_;
    // The source's load that no grain explains, divided by the load that its grains explain. The
    // grains may cause it, for example by replicating sessions or by spawning actors.
    double indirect_share_ = 0;
    std::vector<std::vector<Neighbour>> neighbours_;
    std::vector<double> messages_; // all messages of each grain
    std::vector<Place> places_;
    MigrationPlan plan_;
};

} // namespace

MigrationPlan plan_migrations(LoadGraph const& graph, NodeLoad source, NodeLoad target)
{
    JANUS_ASSERT(source.cores > 0 && target.cores > 0);
    return source.load < negligible_load ? MigrationPlan() : Planner(graph, source, target).run();
}

} // namespace janus::detail
