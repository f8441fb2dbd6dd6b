//! Finds the variables that hold a copy of a place while that place is changed. The change copies
//! the shared storage, unless the variable has been released before. Pure; any thread.
#pragma once

#include "semantics/program/program.hpp"

#include <map>
#include <set>
#include <vector>

namespace janus::ownership {

/// The names that one `let` or one pattern binds to a copy of a place.
struct SharedCopy {
    semantics::Expr const* value = nullptr; ///< The initialiser, or the matched value.
    std::vector<semantics::Local const*> locals;
    semantics::Path source;
};

struct SharedCopies {
    /// The copies in scope that share what a `Call` or an `Assign` changes, by that node's address.
    std::map<void const*, std::vector<SharedCopy>> at_change;
    /// The matched values that share something which the body changes after their `if` or `match`.
    std::set<semantics::Expr const*> outlived;
};

SharedCopies find_shared_copies(semantics::Expr& body);

/// Returns the place of which the value, or its content if it is an option, is a copy.
std::optional<semantics::Path> copied_place(semantics::Expr const& value);

} // namespace janus::ownership
