//! Declares the passes that infer what code does. Each heading names the file that explains them.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/program/components.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

// -- captures.cpp

/// Sets `Closure::captures`, `Closure::kept` and `Local::shared_cell`. Reports S6001 for a closure
/// that may outlive a `&mut` reference that it uses.
void find_captures(Selection const& selection, diagnostics::Diagnostics& diagnostics);

/// Returns whether argument `at` is a callback that the library does not keep after the call.
bool is_borrowed(Call const& call, std::size_t at);

// -- closure_cycles.cpp

/// Finds the closures that are stored in a variable which they capture. Sets `Local::is_emptied`,
/// and reports S6001 if the closure can be called after the variable's block has ended. Needs
/// `find_captures` to have run.
void check_closure_cycles(Owner owner, diagnostics::Diagnostics& diagnostics);

// -- decoded_types.cpp

/// Returns a phrase such as "uses the module-level variable `rate`" if the node names a variable
/// that only the strand of `main` may use or that `main` initialises. Otherwise it returns "".
std::string use_of_variable(Program& program, ReachedNode reached);

/// Reports P0010 if code that a decoder runs uses a variable that `use_of_variable` describes, or
/// if the default of a decoded field has an effect.
void check_decoded_types(Program& program, diagnostics::Diagnostics& diagnostics);

/// Repeats `check_decoded_types` for the stored variables of workflows and the results of their
/// steps. Call it after `translate_workflows`, which finds those.
void check_decoded_types_of_workflows(Program& program, diagnostics::Diagnostics& diagnostics);

// -- global_order.cpp

/// Sorts the values of each module so that each comes after the values that it reads, directly or
/// through calls. Reports a cycle that is sure to be evaluated, and an initialiser that needs a
/// running node.
void order_globals(Program& program, diagnostics::Diagnostics& diagnostics);

/// Sets `Global::is_on_demand`. Call it after a check of the whole program.
void find_on_demand_globals(Program& program);

// -- recursion.cpp

/// What may call what. Some nodes stand for code, and the others only connect those.
struct CallGraph {
    /// A function, or an expression outside of functions, such as an arm or an initialiser.
    struct Body {
        std::size_t node = 0;
        Expr* code = nullptr;
        Function const* function = nullptr;
    };
    Edges edges;
    std::vector<Body> bodies;
};

/// Fills in `Program::recursion`, and returns the graph in which it has searched. The program must
/// be free of errors.
CallGraph find_recursion(Program& program);

// -- refusals.cpp

/// Sets `Call::is_refusal` and `Actor::has_effects_in_guards` in every actor and grain.
void find_refusals(Program& program);

// -- stack_use.cpp

/// Reports S2050 for each value and each chain of calls that is too large. The program must be free
/// of errors.
void check_stack_use(Program& program, CallGraph const& calls,
                     diagnostics::Diagnostics& diagnostics);

// -- suspension.cpp

class WaitingVariants;

/// Sets the `suspends` flags, and reports S0012 for a wait in code that cannot be suspended. If
/// `variants` is null, no calls are redirected.
void infer_suspension(Program& program, diagnostics::Diagnostics& diagnostics,
                      WaitingVariants* variants = nullptr);

// The following queries are valid after `infer_suspension`, and thread-safe.

/// Returns whether the expression itself can suspend. Its operands are not considered.
bool waits(Expr const& expression);
/// Works like `waits`, but returns false if the expression suspends only to read tables.
bool lets_others_run(Expr const& expression);
/// Returns whether the statement is a `for` loop over a channel.
bool receives(Stmt const& loop);

} // namespace janus::semantics
