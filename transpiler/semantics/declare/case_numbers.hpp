#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Gives each case of an enum or a `flags` type its number, and reports invalid or repeated ones.
void number_cases(Environment& environment, Variants& variants, ast::Variants const& syntax);

} // namespace janus::semantics
