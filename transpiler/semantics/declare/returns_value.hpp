//! A function that is declared without `->` has a result only if its body returns a value.
#pragma once

#include "syntax/ast.hpp"

namespace janus::semantics {

/// Returns whether the block contains `return value`, not counting closures and nested functions.
bool returns_value(ast::Block const& block);

} // namespace janus::semantics
