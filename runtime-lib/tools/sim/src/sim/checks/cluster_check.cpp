#include "sim/checks/cluster_check.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <string>

#include <fmt/format.h>

#include "actor/cold_state.hpp"
#include "peer/peer.hpp"
#include "placement/placement.hpp"
#include "placement/route.hpp"
#include "roles/cluster_member.hpp"
#include "sim/database/model_session.hpp"
#include "sim/sim_executor.hpp"
#include "sim/world.hpp"

namespace janus::detail {

// -- The invariants of the live nodes, which hold for any program
// Each function describes the first violation that it finds, or returns an empty string. Call them
// only while no node has anything to run.

namespace {

// Simulated nodes are never malicious, so any rejected frame indicates a bug.
std::string broken_protocol(Peers& node)
{
    if (node.rejections().count(Rejected::reply) != 0) {
        return "an ask was answered twice";
    }
    return node.rejections().count(Rejected::frame) != 0 ? "a damaged frame was received" : "";
}

std::string leftovers_for(NodeId other, Peer::Open const& open)
{
    if (open.children != 0) {
        return fmt::format("{} remote children are left for node {}", open.children, other);
    }
    if (open.bytes + open.calls + open.watching + open.watched + open.links == 0) {
        return {};
    }
    return fmt::format("{} bytes, {} calls, {} monitors and {} links are left for node {}",
                       open.bytes, open.calls, open.watching + open.watched, open.links, other);
}

std::string describe_disagreement(NodeId other, Peer::Open const& here, Peer::Open const& there)
{
    bool const has_arrived = here.bytes + there.bytes == 0;
    if (!has_arrived || (here.calls == there.callers && here.watching == there.watched)) {
        return {};
    }
    return fmt::format("it waits for {} replies and {} monitors, but node {} knows of {} and {}",
                       here.calls, here.watching, other, there.callers, there.watched);
}

std::string unbalanced_pair(Peers& node, std::span<Peers* const> nodes)
{
    std::string found;
    for (auto const& [id, peer] : node.all()) {
        auto const other = std::find_if(nodes.begin(), nodes.end(),
                                        [id = id](Peers* one) { return one->self() == id; });
        if (!peer->is_member()) {
            found = leftovers_for(id, peer->open());
        } else if (other != nodes.end()) {
            Peer const* const back = (*other)->all()[node.self()];
            found = back && back->is_member()
                        ? describe_disagreement(id, peer->open(), back->open())
                        : "";
        }
        if (!found.empty()) {
            break;
        }
    }
    return found;
}

// Inspects the actors themselves instead of trusting the peers' records.
std::string forgotten_monitor(Peers& node)
{
    std::set<std::uint64_t> awaited;
    std::set<std::uint64_t> held; // a monitored grain may have migrated to this node
    bool signals_wait = false;    // a grain handles no signals while it commits
    node.runtime().for_each_cell([&](Cell& cell) {
        Signal const* const signal = cell.signal_list.load(std::memory_order_relaxed);
        signals_wait = signals_wait || (signal != nullptr && signal != no_signals);
        if (cell.cold_state == nullptr) {
            return;
        }
        for (auto const& [number, watched] : cell.cold_state->watching) {
            if (is_elsewhere(watched.target)) {
                awaited.insert(number);
            }
        }
        for (auto const& [number, watcher] : cell.cold_state->monitors) {
            held.insert(number);
        }
    });
    auto const peers = node.all();
    auto const can_fire = [&](std::uint64_t number) {
        return held.contains(number) || std::ranges::any_of(peers, [&](auto const& peer) {
                   return peer.second->has_monitor(number);
               });
    };
    return signals_wait || std::ranges::all_of(awaited, can_fire)
               ? ""
               : "a monitor of an actor on another node can never fire";
}

// Inspects the cells, because the peer forgets its children when their supervisors' node is lost.
std::string orphaned_child(Peers& node)
{
    std::string found;
    node.runtime().for_each_cell([&](Cell& cell) {
        // A suspended node may not have handled the kill yet.
        if (cell.cold_state != nullptr && cell.signal_list.load() == nullptr &&
            is_elsewhere(cell.cold_state->supervisor) &&
            is_node_lost(cell.cold_state->supervisor)) {
            found = fmt::format("the child {} has outlived its supervisor's node",
                                shown_name(cell.kind.load()->name));
        }
    });
    return found;
}

// Returns the rows and the names of some of the grains that the node believes to be its own. A
// hibernating grain always counts, because it must have been dropped if the node has lost it.
std::map<StoreKey, std::string> hosted_grains(Placement& node)
{
    constexpr std::size_t max_grains = 100; // bounds the cost of a check
    std::map<StoreKey, std::string> grains;
    std::uint32_t cursor = 0;
    for (std::uint32_t const generation : node.hosted.next(cursor, max_grains)) {
        node.host.inspect(generation, [&](NameRecord const& name) {
            auto const* const activation = name.state_as<GrainActivation>();
            if (activation == nullptr || !activation->route()->is_lost()) {
                grains[{std::string(name.type->name), name.key}] =
                    std::string(shown_name(name.type->name)) + name.type->key_text(name.key);
            }
        });
    }
    return grains;
}

std::string on_node(Peers const& node, std::string const& violation)
{
    return fmt::format("node {}: {}", node.self(), violation);
}

// Checks that no node has received a damaged frame or a second reply, that both nodes of each pair
// know the same calls and monitors, that nothing is kept for a lost node, and that every monitor of
// a remote actor can still fire.
std::string violated_invariant(std::span<Peers* const> nodes)
{
    for (Peers* const node : nodes) {
        for (std::string const& found : {broken_protocol(*node), unbalanced_pair(*node, nodes),
                                         forgotten_monitor(*node), orphaned_child(*node)}) {
            if (!found.empty()) {
                return on_node(*node, found);
            }
        }
    }
    return {};
}

// Checks that a node with a lease owns the row of every grain that it hosts.
std::string misplaced_grain(Placement& node, std::map<StoreKey, StoreRow> const& rows)
{
    for (auto const& [key, text] : hosted_grains(node)) {
        auto const row = rows.find(key);
        if (row == rows.end() || row->second.owner != node.lease.holder()) {
            return fmt::format("{} is active on a node that does not own its row", text);
        }
    }
    return {};
}

// Checks that none of the node's grains is in `served`, and adds them to that set.
std::string duplicate_activation(std::set<StoreKey>& served, Placement& node)
{
    for (auto const& [key, text] : hosted_grains(node)) {
        if (!served.insert(key).second) {
            return fmt::format("{} is active on two nodes that hold a lease", text);
        }
    }
    return {};
}

// Checks that no grain is still being migrated or looked up.
std::string unsettled_route(Runtime& node)
{
    std::string found;
    node.for_each_cell([&](Cell& cell) {
        if (GrainActivation* const grain = grain_of(&cell);
            grain != nullptr && !grain->route()->is_settled()) {
            found = fmt::format("{} is still being migrated or looked up", grain->text());
        }
    });
    return found;
}

// Checks that no frames, monitors or links are left. Call it after all actors have ended and all
// bytes have arrived.
std::string leak_after_stop(std::span<Peers* const> nodes)
{
    for (Peers* const node : nodes) {
        for (auto const& [id, peer] : node->all()) {
            Peer::Open open = peer->open();
            // Open calls are not leaks, because a module-level variable may hold their `Reply`.
            open.calls = 0;
            if (std::string const found = leftovers_for(id, open); !found.empty()) {
                return on_node(*node, found);
            }
        }
    }
    return {};
}

// -- Finding the host of every grain

struct HostQuery {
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
void find_all_hosts(std::span<Runtime* const> nodes, std::map<StoreKey, StoreRow> const& rows,
                    SimExecutor& executor, Verdict& verdict)
{
    std::vector<HostQuery> open;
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
    auto const all_have_replied = [&open] {
        while (!open.empty() && !open.back().is_open()) {
            open.pop_back();
        }
        return open.empty();
    };
    if (!executor.run_until(all_have_replied,
                            verdict.clock.boot_nanoseconds() + seconds(30).nanoseconds())) {
        verdict.record_violation(
            fmt::format("after healing, {} does not answer", open.back().grain));
    }
}

} // namespace

// -- When the checks run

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
    verdict.record_calm(is_calm && verdict.now() >= recovers_until_ms_ && world_.is_stable());
    if (verdict.now() - last_progress_check_ms_ >= 1'000) {
        last_progress_check_ms_ = verdict.now();
        check_reach();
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
        find_all_hosts(living_runtimes(), world_.store().rows(), world_.executor(), verdict);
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
    world_.executor().run_until([this] { return world_.executor().is_quiet() && leak().empty(); },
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

// -- Nodes that cannot reach a shard

namespace {

// The members compare their reports within 8 s, and the last two proofs can each take 10 s to time
// out. An evacuation of a few grains takes about 3 s.
constexpr Duration max_time_without_shard = seconds(40);

} // namespace

// A node that cannot reach a shard of the store must get none of its rows, must give up those that
// it has, and must not be ready while another node reaches all shards.
void ClusterCheck::check_reach()
{
    ModelStore& store = world_.store();
    if (!store.shards().has_faults()) {
        return lacks_shard_since_.clear();
    }
    std::vector<std::size_t> const living = world_.living();
    auto const types_of = [this](std::size_t node) {
        Member const* const member =
            world_.store().membership().find(world_.member(node).member_id());
        return member != nullptr ? std::optional(member->program.types) : std::nullopt;
    };
    for (std::size_t const node : living) {
        bool const has_better_node = std::ranges::any_of(living, [&](std::size_t other) {
            return store.shards().reach(other, ModelShards::all_shards) == StoreReach::served &&
                   !store.lacks_standby() && types_of(other) == types_of(node) &&
                   world_.member(other).readiness_problem().empty();
        });
        for (std::size_t shard = 0; store.has_session(node) && shard < store.shards().count();
             ++shard) {
            check_reach_of(node, shard, has_better_node);
        }
    }
}

void ClusterCheck::check_reach_of(std::size_t node, std::size_t shard, bool has_better_node)
{
    auto const complain = [&](std::string_view problem) {
        verdict.record_violation(
            fmt::format("{} cannot reach shard {}, but {}", World::name_of(node), shard, problem));
    };
    if (!world_.store().session(node).has_reached(shard) && owns_row(node, shard)) {
        complain("was given one of its grains");
    }
    if (!has_better_node || world_.store().shards().reach(node, shard) == StoreReach::served) {
        lacks_shard_since_.erase({node, shard});
        return;
    }
    std::int64_t const since =
        lacks_shard_since_.try_emplace({node, shard}, verdict.now()).first->second;
    if (verdict.calm_time(since, verdict.now()) <= max_time_without_shard.millis()) {
        return;
    }
    if (owns_row(node, shard)) {
        complain("keeps one of its grains");
    } else if (world_.member(node).readiness_problem().empty()) {
        complain("reports that it is ready");
    }
}

// The row of a session does not count, because the grain's host takes it from any member.
bool ClusterCheck::owns_row(std::size_t node, std::size_t shard) const
{
    NodeId const id = world_.member(node).member_id();
    return id != 0 && std::ranges::any_of(world_.store().rows(), [&](auto const& row) {
               return row.second.owner == id && !row.first.type.starts_with('@') &&
                      world_.store().shards().part_of(row.first) == shard;
           });
}

} // namespace janus::detail
