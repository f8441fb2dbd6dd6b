//! Queries about where code waits. They are valid after `infer_suspension`, and thread-safe.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns whether the expression itself can suspend. Its operands are not considered.
bool waits(Expr const& expression);
/// Returns whether the statement is a `for` loop over a channel.
bool receives(Stmt const& loop);

} // namespace janus::semantics
