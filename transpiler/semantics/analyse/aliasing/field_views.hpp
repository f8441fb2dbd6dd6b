//! Follows the views of an actor's `let` fields through variables and calls, so that a write
//! through such a view can be rejected. Not thread-safe.
#pragma once

#include "semantics/program/program.hpp"

#include <unordered_map>

namespace janus::semantics {

/// Maps each variable that may hold a view of a `let` field to that field.
using FieldViews = std::unordered_map<Local const*, Local const*>;

/// Returns a `let` field of which the value may be or hold a view, or null. The result of a call
/// counts as holding the views that the call was given.
Local const* viewed_field(Expr const& value, FieldViews const& known);

/// Records the view that a `let`, a `var` or an assignment puts into a variable, if there is one.
void note_field_view(Stmt const& statement, FieldViews& known);

} // namespace janus::semantics
