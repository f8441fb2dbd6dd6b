//! The result of the search for recursion, which lowering reads.
#pragma once

#include "semantics/program/expression.hpp"

#include <unordered_map>
#include <unordered_set>

namespace janus::semantics {

/// What can recurse, and so must check the stack; see analyse/effects/recursion.hpp.
struct Recursion {
    /// The bodies of functions and the defaults of fields, with the place that a panic names.
    std::unordered_map<Expr const*, Span> bodies;
    std::unordered_set<Expr const*> calls;   ///< The calls that can lead back to their caller.
    std::unordered_set<Field const*> fields; ///< The fields that can hold their owner's type.
};

} // namespace janus::semantics
