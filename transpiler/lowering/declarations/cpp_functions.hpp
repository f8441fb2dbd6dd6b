//! Makes the C++ compiler hold the `extern` declarations for C++ to their Janus types.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

/// Adds the function with Janus's types through which all calls of a C++ function go.
void wrap_cpp_function(ModuleContext& module, semantics::Function const& function, cpp::Unit& unit);

/// Returns the statement that follows the call of a foreign function with the result `never`.
cpp::Stmt panic_after_return(semantics::Function const& function);

/// Adds the checks of the module's C++ classes and enums.
void check_cpp_types(ModuleContext const& module, cpp::Unit& unit);

} // namespace janus::lowering
