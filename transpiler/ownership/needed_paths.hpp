//! Finds the paths whose values a piece of code needs while it runs, in whatever order C++
//! evaluates it. Pure; any thread.
#pragma once

#include "ownership/move_paths.hpp"

namespace janus::ownership {

/// What is live where a `break` or a `continue` of one loop arrives.
struct LoopExits {
    PathSet after;
    PathSet next;
};
using OpenLoops = std::map<semantics::Stmt const*, LoopExits>;

/// Returns the paths that an `Expr`, a `Stmt` or a `Pattern` names, and those that are live where
/// its jumps arrive.
template <class Node>
PathSet needed_paths(Node& node, MovePaths const& paths, OpenLoops const& loops);

/// Returns whether the names of a pattern may be references into the matched value. Lowering copies
/// a temporary value, and the parts of a variable that can change, unless `&mut` borrows it.
bool is_bound_by_reference(semantics::Expr const& value, semantics::Pattern& pattern);
/// Returns whether a loop over this value certainly refers to no variable.
bool is_fresh_sequence(semantics::Expr const& iterable);

} // namespace janus::ownership
