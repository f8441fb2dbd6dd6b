//! Searches the syntax of a block for writes to a name, before names are resolved. Pure.
#pragma once

#include "syntax/ast.hpp"

#include <string_view>

namespace janus::semantics {

/// Returns where the block assigns to the name, borrows it with `&mut` or calls `take()` on it.
/// Returns an empty span if it does none of these.
source::Span assigned_in(ast::Block const& block, std::string_view name);

} // namespace janus::semantics
