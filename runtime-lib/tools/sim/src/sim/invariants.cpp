#include "sim/invariants.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "actor/cold_state.hpp"
#include "peer/peer.hpp"
#include "placement/route.hpp"

namespace janus::detail {

namespace {

// Simulated nodes are never malicious, so any rejected frame indicates a bug.
std::string broken_protocol(Peers& node)
{
    if (node.rejections().count(Rejected::reply) != 0) {
        return "an ask was answered twice";
    }
    return node.rejections().count(Rejected::frame) != 0 ? "a damaged frame was received" : "";
}

std::string kept_for(NodeId other, Peer::Open const& open)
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

std::string disagreement(NodeId other, Peer::Open const& here, Peer::Open const& there)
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
            found = kept_for(id, peer->open());
        } else if (other != nodes.end()) {
            Peer const* const back = (*other)->all()[node.self()];
            found = back && back->is_member() ? disagreement(id, peer->open(), back->open()) : "";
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
        return held.contains(number) ||
               std::any_of(peers.begin(), peers.end(),
                           [&](auto const& peer) { return peer.second->has_monitor(number); });
    };
    return signals_wait || std::all_of(awaited.begin(), awaited.end(), can_fire)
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
    std::map<StoreKey, std::string> grains;
    std::uint32_t cursor = 0;
    for (std::uint32_t const generation : node.hosted.next(cursor, 100)) {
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

} // namespace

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

std::string duplicate_activation(std::set<StoreKey>& served, Placement& node)
{
    for (auto const& [key, text] : hosted_grains(node)) {
        if (!served.insert(key).second) {
            return fmt::format("{} is active on two nodes that hold a lease", text);
        }
    }
    return {};
}

std::string unsettled_route(Runtime& node)
{
    std::string found;
    node.for_each_cell([&](Cell& cell) {
        if (cell.cold_state != nullptr && cell.cold_state->grain != nullptr &&
            !activation_of(cell).route()->is_settled()) {
            found =
                fmt::format("{} is still being migrated or looked up", activation_of(cell).text());
        }
    });
    return found;
}

std::string leak_after_stop(std::span<Peers* const> nodes)
{
    for (Peers* const node : nodes) {
        for (auto const& [id, peer] : node->all()) {
            Peer::Open open = peer->open();
            // Open calls are not leaks, because a module-level variable may hold their `Reply`.
            open.calls = 0;
            if (std::string const found = kept_for(id, open); !found.empty()) {
                return on_node(*node, found);
            }
        }
    }
    return {};
}

} // namespace janus::detail
