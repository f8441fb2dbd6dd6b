//! Code that only computes: it does not wait, send or print, and nothing runs in it that cannot be
//! seen here. Such code may be rearranged. Conservative. Pure; any thread.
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
        int depth = 2; // each use has at least so many indices, as `xs[i][j]` has two
    };
    /// Those from outside, of the functions it calls too.
    std::map<semantics::Local const*, Variable> variables;
    /// Its own `xs[i]` and `xs[i][j]` of lists in variables, as they are written.
    std::vector<semantics::Index const*> elements;
    bool is_constant_time = true; // takes constant time
    bool leaves = false;          // returns, or jumps to a loop around it
};

/// One round of the loop; none if that does more than compute.
std::optional<Computation> analyse_iteration(semantics::Stmt& loop);

/// It only computes, and changes nothing but its own variables. It may panic.
bool is_pure(semantics::Function const& function);

bool is_list(semantics::TypeRef type);

} // namespace janus::lowering
