//! What evaluating code involves: its effects, the locals that it uses, and the order of its
//! operands.
#pragma once

#include <span>
#include <unordered_set>
#include <vector>

#include "semantics/program/expression.hpp"
#include "semantics/program/program.hpp"

namespace janus::lowering {

enum class Effect : unsigned char {
    none,   // has the same value at any time
    reads,  // reads something that may change
    panics, // may panic, changes nothing
    any,
};

/// Classifies the effects of an expression, as far as they matter for the order of evaluation. The
/// analysis is conservative.
Effect effect_of(semantics::Expr& expression);

/// Returns whether the program can observe in which order two expressions are evaluated.
inline bool order_matters(Effect first, Effect second)
{
    return (first == Effect::any && second != Effect::none) ||
           (second == Effect::any && first != Effect::none);
}

/// Returns the variable, parameter or state field that contains the place, or null.
semantics::Local const* root_of(semantics::Expr const& place);

/// Returns whether reading the value yields a reference into a variable, rather than a temporary.
bool is_stored(semantics::Expr const& value);

/// Returns whether the expression is a place inside a collection or an option.
bool can_move(semantics::Expr const& place);

/// Returns whether the body contains a `break` that leaves an enclosing loop.
bool breaks_out(semantics::Expr& body);

/// Returns whether the expression is a place that other code may assign to while it is read.
bool is_mutable_place(semantics::Expr const& place);

struct LocalUsage {
    std::vector<semantics::Local const*> used;         // in order of first mention
    std::unordered_set<semantics::Local const*> bound; // declared in the body
    bool actor_functions = false; // the body uses a function or the cache of its actor

    bool uses(semantics::Local const* local) const;
};

/// Finds the locals that a body uses and declares, for captures and unused parameters.
LocalUsage local_usage_in(semantics::Expr& body);

/// Returns the indices of the operands in source order. Defaults, which are outside of `whole`,
/// come last.
std::vector<std::size_t> written_order(std::span<semantics::Expr* const> operands,
                                       source::Span whole);

} // namespace janus::lowering
