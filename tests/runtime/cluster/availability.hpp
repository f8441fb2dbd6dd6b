#pragma once
// Availability tells the workload what the cluster owes its callers while faults are active. It
// works out which nodes must serve, and from when, by the recovery times in the guide to clusters.
// It also records when a member was last lost, because only that may destroy a message.

#include <set>

#include "roles/cluster_member.hpp"
#include "sim/world.hpp"

namespace world_test {

class Availability {
public:
    using Duration = janus::Duration;

    explicit Availability(janus::detail::World& world) : world_(world) {}

    // Call it ten times a second, and before the queries below.
    void update()
    {
        std::vector<std::size_t> const living = world_.living();
        bool const has_crashed = observe_members(living);
        bool const has_evacuated = observe_evacuations();
        bool const is_replacing = living != living_;
        std::uint64_t const changes =
            world_.network().changes() + world_.store().changes() + world_.frozen().changes();
        bool const has_changed = std::exchange(changes_, changes) != changes || has_crashed ||
                                 has_evacuated ||
                                 (is_replacing && undisturbed_time() == Duration());
        living_ = living;
        serving_ = nodes_that_must_serve();
        if (has_changed || serving_.empty()) {
            restart_recovery();
        }
        if (has_changed || serving_.size() != living.size()) {
            last_disturbed_ = now();
        }
        observe_futile_joins();
        observe_locks();
    }

    // Returns for how long every call from this node has had to succeed.
    Duration promised_time(std::size_t node) const
    {
        if (!serving_.contains(node)) {
            return {};
        }
        Duration const time_in_line = time_of_futile_join * std::ssize(futile_joiners_);
        Duration const rejoined_by =
            std::min(observed_.at(node).last_outside, last_change_ + time_to_rejoin + time_in_line);
        return std::max(now() - std::max(recovered_by_, rejoined_by), Duration());
    }
    // Returns for how long a part of the store has had to serve calls again after its own faults.
    Duration promised_time_of_shards(janus::detail::ModelShards::Part part) const
    {
        return std::max(world_.store().shards().healthy_time(part) - time_to_retry, Duration());
    }
    // Returns for how long the cluster has been free of faults and of their after-effects.
    Duration undisturbed_time() const
    {
        return std::clamp(now() - std::max(recovered_by_, last_disturbed_), Duration(),
                          promised_time_of_shards(janus::detail::ModelShards::all_shards));
    }
    // Returns whether a node has crashed, has rejoined, or has learnt of a death since that time.
    // An earlier loss counts for a moment longer, because each grain notices it in its own turn.
    bool has_lost_member_since(Duration time) const
    {
        return last_loss_ + janus::milliseconds(500) >= time;
    }
    // These two return whether a person has ever locked the row, or any row.
    bool was_locked(janus::StoreKey const& key) const { return locked_.contains(key); }
    bool was_any_locked() const { return !locked_.empty(); }

    Duration now() const { return janus::nanoseconds(world_.executor().timeline().now()); }

private:
    using Member = janus::detail::Member;
    using NodeId = janus::detail::NodeId;
    using Nodes = std::set<std::size_t>;

    // A majority of the members votes a silent node out within this time.
    static constexpr Duration time_to_vote = janus::milliseconds(4'500);
    // A node repeats a request to a shard within the time that it has after an outage of the store.
    static constexpr Duration time_to_retry = time_to_vote;
    // Without such a majority, the cluster must wait for the grace period.
    static constexpr Duration time_without_majority = janus::seconds(16);
    static constexpr Duration time_with_asynchronous_standby = janus::seconds(71);
    // A node that could not join during a fault backs off for up to 15 s.
    static constexpr Duration time_to_rejoin = janus::seconds(16);
    // Only one node may be joining, and one that is cut off holds that place until it withdraws.
    // Each such node excuses only one attempt, so a node that is kept out for longer is reported.
    static constexpr Duration time_of_futile_join = janus::seconds(11);

    struct Observed {
        NodeId id = 0;
        Duration last_outside; // when the node was last not an active member
        std::set<NodeId> known_dead;
    };

    // Returns whether a node has ended without leaving the cluster.
    bool observe_members(std::vector<std::size_t> const& living)
    {
        for (std::size_t const node : living) {
            janus::detail::Placement& placement = world_.member(node).placement();
            Observed& seen = observed_[node];
            // A node that has dropped its grains is still a member, but has no lease holder.
            NodeId const former = std::exchange(seen.id, world_.peers(node).self());
            bool has_lost = former != 0 && (former != seen.id || placement.lease.holder() == 0);
            auto const view = placement.membership();
            seen.last_outside = view->is_active(seen.id) ? seen.last_outside : now();
            // An evicted node may find that it has lost a row before it learns of its eviction.
            has_lost |= view->is_active(seen.id) && !world_.store().membership().is_live(seen.id);
            for (Member const& member : view->members) {
                has_lost |= (member.status == Member::dead || member.has_evacuated()) &&
                            seen.known_dead.insert(member.id).second;
            }
            last_loss_ = has_lost ? now() : last_loss_;
        }
        bool has_crashed = false;
        for (std::size_t const node : living_) {
            if (!std::ranges::binary_search(living, node)) {
                Member const* const member = world_.store().membership().find(observed_[node].id);
                has_crashed |= member == nullptr || member->status != Member::left;
            }
        }
        last_loss_ = has_crashed ? now() : last_loss_;
        return has_crashed;
    }

    // Returns whether another member has left without its grains. The cluster then recovers as it
    // does from an eviction.
    bool observe_evacuations()
    {
        bool has_found = false;
        for (Member const& member : world_.store().membership().members) {
            has_found |= member.has_evacuated() && evacuated_.insert(member.id).second;
        }
        last_loss_ = has_found ? now() : last_loss_;
        return has_found;
    }

    void observe_futile_joins()
    {
        for (std::size_t const node : living_) {
            Member const* const member = world_.store().membership().find(observed_.at(node).id);
            if (member != nullptr && member->status == Member::joining &&
                !serving_.contains(node)) {
                futile_joiners_.insert(node);
            }
        }
    }

    void observe_locks()
    {
        if (!world_.store().locks().has_locks_of_people()) {
            return;
        }
        for (auto const& [key, row] : world_.store().rows()) {
            if (world_.store().locks().is_locked_by_person(key)) {
                locked_.insert(key);
            }
        }
    }

    // Nodes must serve if they run and reach the store and each other. If other nodes also reach
    // the store, those must be a minority that is cut off completely.
    Nodes nodes_that_must_serve() const
    {
        Nodes healthy;
        for (std::size_t const node : living_) {
            if (!world_.frozen().contains(node) && world_.store().is_writable_for(node)) {
                healthy.insert(node);
            }
        }
        if (!world_.network().has_cuts()) {
            return healthy;
        }
        for (std::size_t const first : healthy) {
            Nodes side;
            std::ranges::copy_if(healthy, std::inserter(side, side.end()), [&](std::size_t node) {
                return world_.network().connects(first, node);
            });
            if (is_clean_side(side, healthy) && (side == healthy || is_majority(side))) {
                return side;
            }
        }
        return {};
    }

    bool is_clean_side(Nodes const& side, Nodes const& healthy) const
    {
        return std::ranges::all_of(side, [&](std::size_t node) {
            return std::ranges::all_of(healthy, [&](std::size_t other) {
                return world_.network().connects(node, other) == side.contains(other) &&
                       world_.network().connects(other, node) == side.contains(other);
            });
        });
    }

    bool is_majority(Nodes const& nodes) const
    {
        auto const& table = world_.store().membership();
        auto const members = std::ranges::count_if(
            nodes, [&](std::size_t node) { return table.is_active(observed_.at(node).id); });
        return static_cast<std::size_t>(members) * 2 > table.count(Member::active);
    }

    // Votes suffice if the serving nodes are a majority with leases, and no other node still runs
    // without the store, because such a node would answer their probes.
    bool can_recover_by_votes() const
    {
        // After a failover, only its silence removes a member that has ended while it was joining.
        auto const is_behind = [&](std::size_t node) { return world_.store().is_behind(node); };
        for (Member const& member : world_.store().membership().members) {
            auto const runs = [&](std::size_t node) { return observed_.at(node).id == member.id; };
            if (member.status == Member::joining && std::ranges::none_of(living_, runs) &&
                std::ranges::any_of(serving_, is_behind)) {
                return false;
            }
        }
        return is_majority(serving_) && std::ranges::all_of(living_, [&](std::size_t node) {
                   if (!serving_.contains(node)) {
                       return world_.frozen().contains(node) ||
                              world_.store().is_writable_for(node);
                   }
                   janus::detail::Placement& placement = world_.member(node).placement();
                   return placement.membership()->view <= world_.store().membership().view &&
                          (placement.lease.is_held() ||
                           !world_.store().membership().is_active(observed_.at(node).id));
               });
    }

    void restart_recovery()
    {
        is_slow_ = (is_slow_ && now() < recovered_by_) || !can_recover_by_votes();
        bool const is_asynchronous =
            world_.store().replication == janus::detail::Replication::asynchronous;
        last_change_ = now();
        futile_joiners_.clear();
        recovered_by_ = now() + (!is_slow_         ? time_to_vote
                                 : is_asynchronous ? time_with_asynchronous_standby
                                                   : time_without_majority);
    }

    janus::detail::World& world_;
    std::vector<std::size_t> living_ = world_.living();
    std::map<std::size_t, Observed> observed_;
    Nodes serving_;
    Nodes futile_joiners_; // have been joining since `last_change_`, although they cannot serve
    std::set<NodeId> evacuated_;
    std::set<janus::StoreKey> locked_;
    std::uint64_t changes_ = 0;
    bool is_slow_ = false; // the current recovery must wait for the grace period
    Duration last_change_;
    Duration recovered_by_;
    Duration last_disturbed_;
    Duration last_loss_ = janus::seconds(-1);
};

} // namespace world_test
