//! Finds the code that can recurse and the values that can nest to any depth, so that only those
//! check the stack. Conservative: a call through a function value or a trait counts as a call of
//! every function that could be behind it. Not thread-safe.
#pragma once

#include "semantics/program/components.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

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

} // namespace janus::semantics
