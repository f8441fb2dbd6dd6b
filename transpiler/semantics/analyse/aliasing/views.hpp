//! Follows the views of lists, such as slices, and checks those that are stored.
//!
//! The escape analysis follows one view through the code that makes it and through all functions
//! that it may be passed to. It ignores the order of statements, and treats a value with the view
//! in any of its parts like the view itself. Not thread-safe for one program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/walk.hpp"

#include <optional>
#include <set>
#include <vector>

namespace janus::semantics {

/// Where a view may end up, as seen from one function or handler.
struct ViewFlow {
    std::set<Local const*> holders;  ///< The variables and parameters that may hold the view.
    std::set<Expr const*> carriers;  ///< The expressions whose values may hold the view.
    std::optional<Span> returned_at; ///< Where the view becomes part of the result.
    /// Where the view is stored in something whose lifetime is unknown, such as a task or state.
    std::optional<Span> escapes_at;
    bool is_stored = false; ///< Some code does more than index the view and pass it on.

    friend bool operator==(ViewFlow const&, ViewFlow const&) = default;
};

/// Follows the view that the expression `view`, which is a part of `body`, makes of a list.
ViewFlow trace_view(Program& program, Expr& body, Expr const& view);

/// Returns the functions that a call of `function` may run, which differ for a method of a trait.
std::vector<Function const*> bodies_behind(Program const& program, Function const& function);

/// Reports S3011 for each view that could write into memory which another value or thread shares,
/// unless lowering can make the view safe. For such a view it sets `Expr::is_viewed_as_copy` or
/// `Local::is_disturbed`. Needs `find_indirect_accesses` to have run.
void check_stored_views(Program& program, Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
