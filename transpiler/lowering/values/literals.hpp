//! Spells literals in C++.
#pragma once

#include "lowering/cpp_code.hpp"
#include "lowering/module_context.hpp"

#include <string_view>

namespace janus::lowering {

/// If `typed`, the expression has the exact C++ type. Otherwise, its context must convert it.
cpp::Expr integer_literal(ModuleContext const& module, semantics::Integer const& literal,
                          bool typed);
cpp::Expr floating_literal(double value, semantics::TypeRef type);
cpp::Expr text_literal(std::string_view text, bool bytes = false, bool typed = false);

/// Returns the text as a C++ string literal, with quotes and escapes.
std::string quoted(std::string_view text);

} // namespace janus::lowering
