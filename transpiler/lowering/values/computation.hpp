//! Recognises code that only computes: it does not wait, send or print, and it calls no code that
//! this analysis cannot see. Such code may be rearranged. The analysis is conservative.
#pragma once

#include "semantics/program/program.hpp"

#include <map>
#include <optional>
#include <set>
#include <vector>

namespace janus::lowering {

struct Computation {
    struct Variable {
        bool is_written = false;
        int depth = 2; // the fewest indices in any use, counted up to the two of `xs[i][j]`
    };
    /// The variables that are declared outside of the code, including those that its callees use.
    std::map<semantics::Local const*, Variable> variables;
    /// The accesses `xs[i]` and `xs[i][j]` to lists in the code itself, in source order.
    std::vector<semantics::Index const*> elements;
    bool is_constant_time = true;
    bool leaves = false; // the code returns, or jumps to an enclosing loop
};

/// Describes one iteration of the loop. Returns nothing if the iteration does more than compute.
std::optional<Computation> analyse_iteration(semantics::Stmt& loop);

/// Returns whether the function only computes and changes only its own variables. It may panic.
bool is_pure(semantics::Program const& program, semantics::Function const& function);

bool is_list(semantics::TypeRef type);

} // namespace janus::lowering
