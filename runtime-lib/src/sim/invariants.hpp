#pragma once
// What must be true of the living nodes of a simulated world, whatever program they run. Each check
// gives the first violation in words, or nothing. Only while no node has anything to run.

#include <span>
#include <string>

namespace janus::detail {

class Peers;

// Nobody has got a damaged frame or a second answer; both ends of a pair of nodes know of the same
// calls and monitors; nothing is kept for a lost node; each monitor over a border can still fire.
std::string violated_invariant(std::span<Peers* const> nodes);

// When all actors have ended and all bytes have arrived: no frames, monitors or links are left.
std::string leak_after_stop(std::span<Peers* const> nodes);

} // namespace janus::detail
