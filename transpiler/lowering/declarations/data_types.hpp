//! Lowers the structs, messages, unions, errors, enums and unique types of a module. Each type
//! comes after the types that it contains.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

/// Fills `unit.types`, with the types of `together` if this module is the first of them.
void lower_data_types(ModuleContext& module, std::vector<semantics::Module const*> const& together,
                      source::SourceSet const& sources, cpp::Unit& unit);

/// Fills `unit.anonymous_structs`. Call it after everything else in the module has been lowered.
void lower_anonymous_structs(ModuleContext& module, cpp::Unit& unit);

/// Returns the initialiser, such as `0`, for a field without a default, if its C++ type needs one.
std::optional<cpp::Expr> zero_value(semantics::TypeRef type);

} // namespace janus::lowering
