//! Desugars a module-level `let (a, b) = pair` into simple declarations.
#pragma once

#include "semantics/environment/environment.hpp"

#include <vector>

namespace janus::semantics {

/// Returns a hidden `let` for the whole value, followed by one for each name. Returns an empty list
/// if the pattern does more than destructure tuples and structs. Reports nothing.
std::vector<ast::Let const*> module_parts(Environment& environment, ast::Let const& let);

} // namespace janus::semantics
