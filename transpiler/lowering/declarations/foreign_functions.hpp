//! Lowers the `extern` declarations of a module, whether C++, C or Zig implements them.
#pragma once

#include <optional>

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

// -- C++, whose compiler holds each declaration to its Janus types

/// Returns the statement that follows the call of a foreign function with the result `never`.
cpp::Stmt panic_after_return(semantics::Function const& function);

/// Adds the checks of the module's C++ classes and enums.
void check_cpp_types(ModuleContext const& module, cpp::Unit& unit);

/// Returns the statement that checks the enums and characters in all that a foreign function can
/// have written: its `&mut` parameters, and the variable `result`. Returns null if there are none.
std::optional<cpp::Stmt> check_of_cases(semantics::Function const& function,
                                        std::vector<cpp::Parameter> const& parameters,
                                        std::string const& result);

// -- C and Zig, whose symbols are declared and wrapped in functions with Janus's types

/// Adds what an `extern func` needs to the unit.
void lower_foreign_function(ModuleContext& module, semantics::Function const& function,
                            cpp::Unit& unit);

/// Returns whether the program has tests, and gives a foreign function a stand-in.
bool has_stand_ins(semantics::Program const& program);

/// Returns the foreign functions for which the simulator refuses to start the module's program.
std::vector<std::string> functions_not_simulable(ModuleContext const& module);

} // namespace janus::lowering
