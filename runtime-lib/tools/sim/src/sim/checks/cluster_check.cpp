#include "sim/checks/cluster_check.hpp"

#include <span>

#include <fmt/format.h>

#include "placement/route.hpp"
#include "roles/cluster_member.hpp"
#include "sim/checks/verdict.hpp"
#include "sim/invariants.hpp"
#include "sim/sim_executor.hpp"
#include "sim/world.hpp"

namespace janus::detail {

namespace {

struct Question {
    std::string grain;
    std::shared_ptr<Reply<NodeId>> host = std::make_shared<Reply<NodeId>>(); // set in a turn

    bool is_open() const
    {
        return host->reply_slot() == nullptr || !host->reply_slot()->has_reply();
    }
};

// Verifies that after all faults are healed, every node can reach the host of every grain
// within 30 s. A real message would affect the program, so the query takes the same path but stops
// at the grain's mailbox and activates nothing.
//
// Runs the world until all hosts have replied. Do not call it within a turn.
void check_reachability(std::span<Runtime* const> nodes, std::map<StoreKey, StoreRow> const& rows,
                        SimExecutor& executor, Verdict& verdict)
{
    std::vector<Question> open;
    for (Runtime* const node : nodes) {
        std::vector<GrainType const*> const types = host_of(*node).types();
        for (auto const& [key, row] : rows) {
            if (std::ranges::count(types, key.type, &GrainType::name) == 0) {
                continue;
            }
            Address const grain = node->grains->find(key.type, key.key, {});
            if (grain.cell != nullptr) { // null for a key that this program cannot read
                open.push_back({activation_of(*grain.cell).text()});
                post_to_route(grain, [host = open.back().host](Route& route) {
                    route.find_host(*host = Reply<NodeId>::create());
                });
            }
        }
    }
    auto const all_have_replied = [](void* context) {
        auto& left = *static_cast<std::vector<Question>*>(context);
        while (!left.empty() && !left.back().is_open()) {
            left.pop_back();
        }
        return left.empty();
    };
    if (!executor.run_until(all_have_replied, &open,
                            verdict.clock.boot_nanoseconds() + seconds(30).nanoseconds())) {
        verdict.record_violation(
            fmt::format("after healing, {} does not answer", open.back().grain));
    }
}

} // namespace

void ClusterCheck::on_heartbeat()
{
    check_members();
    check_progress();
}

void ClusterCheck::check_members()
{
    std::set<StoreKey> served;
    for (std::size_t const number : world_.living()) {
        Lease const& lease = world_.member(number).placement().lease;
        if (lease.is_held() && !world_.store().is_split_off(lease.holder())) {
            verdict.record_violation(
                duplicate_activation(served, world_.member(number).placement()));
        }
        if (world_.store().is_behind(number)) {
            continue;
        }
        if (lease.is_held() && !world_.store().membership().is_active(lease.holder())) {
            verdict.record_violation("a node holds a lease, but is not a member");
        }
        if (lease.is_held()) {
            verdict.record_violation(
                misplaced_grain(world_.member(number).placement(), world_.store().rows()));
        }
        if (!lease.is_held() && world_.member(number).readiness_problem().empty()) {
            verdict.record_violation("a node reports that it is ready, but has no lease");
        }
    }
    if (world_.store().membership().count(Member::dead) != 0) {
        world_.executor().when_quiet(
            [this] { verdict.record_violation(violated_invariant(living_peers())); });
    }
}

void ClusterCheck::check_progress()
{
    bool is_calm = !world_.network().has_cuts() && !world_.store().has_faults_beyond_shards() &&
                   world_.frozen().empty();
    for (std::size_t const number : world_.living()) {
        if (world_.store().is_behind(number)) {
            recovers_until_ms_ = verdict.now() + 5'000; // the node waits for unlisted members
            checks.order.forget_taken();
        }
        is_calm = is_calm && !world_.member(number).placement().host.is_stopping();
    }
    verdict.see(is_calm && verdict.now() >= recovers_until_ms_ && world_.is_stable());
    if (verdict.now() - last_progress_check_ms_ >= 1'000) {
        last_progress_check_ms_ = verdict.now();
        reach_.check();
        if (world_.store().shards().healthy_time(ModelShards::all_shards) >
            MonitorCheck::time_limit) {
            checks.monitors.check();
        }
        checks.progress.check(living_runtimes(), world_.store().rows(), world_.store().membership(),
                              world_.store().shards());
    }
}

void ClusterCheck::find_all_grains()
{
    if (!std::exchange(has_found_all_grains_, true)) {
        check_reachability(living_runtimes(), world_.store().rows(), world_.executor(), verdict);
    }
}

// Each pair of nodes has one connection for messages and one for each node's probes.
std::string ClusterCheck::leak()
{
    std::vector<Peers*> const nodes = living_peers();
    for (Peers* const node : nodes) {
        if (std::string found = unsettled_route(node->runtime()); !found.empty()) {
            return found;
        }
    }
    return world_.network().open_streams() > 3 * nodes.size() * (nodes.size() - 1)
               ? "more connections are open than the nodes need"
               : leak_after_stop(nodes);
}

void ClusterCheck::check_at_rest()
{
    auto const is_at_rest = [](void* self) {
        ClusterCheck& check = *static_cast<ClusterCheck*>(self);
        return check.world_.executor().is_quiet() && check.leak().empty();
    };
    world_.executor().run_until(is_at_rest, this,
                                verdict.clock.boot_nanoseconds() + seconds(30).nanoseconds());
    verdict.record_violation(violated_invariant(living_peers()));
    verdict.record_violation(leak());
}

std::vector<Peers*> ClusterCheck::living_peers()
{
    std::vector<Peers*> all;
    for (std::size_t const number : world_.living()) {
        all.push_back(&world_.peers(number));
    }
    return all;
}

std::vector<Runtime*> ClusterCheck::living_runtimes()
{
    std::vector<Runtime*> all;
    for (std::size_t const number : world_.living()) {
        all.push_back(&world_.node(number).runtime());
    }
    return all;
}

} // namespace janus::detail
