#pragma once
// What must be true of the living nodes of a simulated world, whatever program they run. Each check
// gives the first violation in words, or nothing. Only while no node has anything to run.

#include <set>
#include <span>
#include <string>

#include "placement/placement.hpp"

namespace janus::detail {

class Peers;

// Nobody has got a damaged frame or a second answer; both ends of a pair of nodes know of the same
// calls and monitors; nothing is kept for a lost node; each monitor over a border can still fire.
std::string violated_invariant(std::span<Peers* const> nodes);

// When all actors have ended and all bytes have arrived: no frames, monitors or links are left.
std::string leak_after_stop(std::span<Peers* const> nodes);
// Of a node that serves: each grain that runs on it has a row that says so.
std::string misplaced_grain(Placement& node, std::map<StoreKey, StoreRow> const& rows);
// Likewise: none of them is among those that others serve; it adds them.
std::string duplicate_activation(std::set<StoreKey>& served, Placement& node);
// At rest no grain moves or is looked for.
std::string unsettled_route(Runtime& node);

} // namespace janus::detail
