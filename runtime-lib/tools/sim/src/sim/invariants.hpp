#pragma once
// Invariants of the live nodes in a simulated world, which hold for any program. Each function
// describes the first violation that it finds, or returns an empty string. Call them only while no
// node has anything to run.

#include <set>
#include <span>
#include <string>

#include "placement/placement.hpp"

namespace janus::detail {

class Peers;

// Checks that no node has received a damaged frame or a second reply, that both nodes of each pair
// know the same calls and monitors, that nothing is kept for a lost node, and that every monitor of
// a remote actor can still fire.
std::string violated_invariant(std::span<Peers* const> nodes);

// Checks that no frames, monitors or links are left. Call it after all actors have ended and all
// bytes have arrived.
std::string leak_after_stop(std::span<Peers* const> nodes);
// Checks that a node with a lease owns the row of every grain that it hosts.
std::string misplaced_grain(Placement& node, std::map<StoreKey, StoreRow> const& rows);
// Checks that none of the node's grains is in `served`, and adds them to that set.
std::string duplicate_activation(std::set<StoreKey>& served, Placement& node);
// Checks that no grain is still being migrated or looked up.
std::string unsettled_route(Runtime& node);

} // namespace janus::detail
