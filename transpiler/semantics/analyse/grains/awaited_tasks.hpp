//! Proves that the code which starts a task also awaits it. Pure; any thread.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns the tasks that this node awaits on every path, unless it is cancelled or throws. They
/// are the operand of an `await`, or the values of `let`s directly in a block.
std::vector<Expr const*> tasks_awaited_by(Expr& node);

} // namespace janus::semantics
