//! Checks the default values of fields and parameters, each of them once.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Records the default values of all fields. Call it before `check_default_fields`, because one
/// default may use another.
void record_default_fields(Environment& environment, Declarations const& declarations);
void check_default_fields(Environment& environment, Declarations const& declarations);

/// Reports S2002 and returns true if this parameter's default value is needed while it is being
/// checked.
bool report_cyclic_default(Environment& environment, FunctionSyntax const& syntax, std::size_t at);
/// Returns the default value of parameter `at`, checking it on first use.
Expr* default_argument(Environment& environment, Function& function, std::size_t at);
/// Checks all default values of the function, including those that no call uses.
void check_default_arguments(Environment& environment, Function& function);

} // namespace janus::semantics
