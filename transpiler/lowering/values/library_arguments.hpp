//! Arranges the arguments of a library function as a C++ programmer would pass them: options by
//! name, and without default arguments. Pure; any thread.
#pragma once

#include "lowering/cpp_expression.hpp"
#include "semantics/program/program.hpp"

#include <span>
#include <vector>

namespace janus::lowering {

/// Returns whether the argument is a default of a library function. Such a default is a constant.
bool is_library_default(semantics::Function const& function, semantics::Expr const& argument);

/// Returns the C++ arguments for `lowered`, which has one expression for each of `arguments`.
/// Expressions beyond those are never omitted, and those beyond the parameters follow the options.
std::vector<cpp::Expr> library_arguments(semantics::Function const& function,
                                         std::span<semantics::Expr* const> arguments,
                                         std::vector<cpp::Expr> lowered);

/// Adds `template` to a method with type arguments, if C++ may need that.
std::string library_method_name(semantics::Call const& call, std::string const& name);

} // namespace janus::lowering
