//! Lowers the `extern` declarations of a module, whether C++, C or Zig implements them.
#pragma once

#include <optional>

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

/// Adds the checks of the module's C++ classes and enums.
void check_cpp_types(ModuleContext const& module, cpp::Unit& unit);

/// Adds what an `extern func` needs to the unit.
void lower_foreign_function(ModuleContext& module, semantics::Function const& function,
                            cpp::Unit& unit);

/// Returns whether the program has tests, and gives a foreign function a stand-in.
bool has_stand_ins(semantics::Program const& program);

/// Returns the foreign functions for which the simulator refuses to start the module's program.
std::vector<std::string> functions_not_simulable(ModuleContext const& module);

} // namespace janus::lowering
