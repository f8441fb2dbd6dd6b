//! Default values of fields and parameters, each checked once.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Fields: all are noted before the first is checked, as one may need the default of another.
void record_default_fields(Environment& environment, Declarations const& declarations);
void check_default_fields(Environment& environment, Declarations const& declarations);

/// Whether the default value of a parameter is wanted while it is being checked: S2002.
bool report_cyclic_default(Environment& environment, FunctionSyntax const& syntax, std::size_t at);
/// The value of a parameter that a call leaves out; checked once.
Expr* default_argument(Environment& environment, Function& function, std::size_t at);
/// Also those that no call needs.
void check_default_arguments(Environment& environment, Function& function);

} // namespace janus::semantics
