//! Where a block uses a name, seen in the syntax alone: before anybody knows what the name means.
//! Pure; any thread.
#pragma once

#include "syntax/ast.hpp"

#include <string_view>

namespace janus::semantics {

/// Where the block assigns to the name, borrows it with `&mut` or calls `take()` on it; an empty
/// span if it does not.
source::Span assigned_in(ast::Block const& block, std::string_view name);

} // namespace janus::semantics
