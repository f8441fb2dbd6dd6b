//! Infers, over the whole program, which functions, hooks and arms suspend. Code suspends if it
//! waits, or calls a function that suspends. The pass sets the `suspends` flags, and `in_loop` of
//! sends. It reports S0012 for a wait in code that cannot be suspended.
//!
//! A call that passes a suspending function is redirected to a variant of its callee that accepts
//! such a function.
//!
//! Handlers, hooks, tasks, actor functions and async functions yield now and then in loops of
//! unknown length, so that other actors can run. They therefore suspend too, unless they are used
//! where suspending is impossible. The pass sets `may_yield` of their loops, and
//! `Function::counts_calls`.
//!
//! Afterwards the type of a `FunctionRef`, of a closure and of a nested function's local is marked
//! as suspending exactly if a call of that value may suspend.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

class WaitingVariants;

/// Runs the pass. If `variants` is null, no calls are redirected.
void infer_suspension(Program& program, diagnostics::Diagnostics& diagnostics,
                      WaitingVariants* variants = nullptr);

} // namespace janus::semantics
