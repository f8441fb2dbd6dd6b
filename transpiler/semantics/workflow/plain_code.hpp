//! Adapts code without steps to the machine. Such code keeps its form, except that each jump out of
//! it becomes a transition.
#pragma once

#include "semantics/workflow/flow.hpp"

namespace janus::semantics::workflow {

/// Returns the code with its jumps replaced, and reports what it must not do between two steps.
Expr* adapt_plain(Flow& flow, Expr* code);

/// Adapts the statement, and appends it to the current state.
void append_plain(Flow& flow, Stmt* statement);

} // namespace janus::semantics::workflow
