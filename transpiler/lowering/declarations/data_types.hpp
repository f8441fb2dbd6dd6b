//! Lowers the structs, messages, unions, errors, enums, unique types and traits of a module, and
//! the default values of their fields. Each type comes after the types that it contains.
#pragma once

#include <string>
#include <vector>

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

/// Returns the declaration of a variable that is assigned before it is read, and so must not run
/// the defaults of its type. `spelled` is the type as the declaration shows it.
cpp::Stmt declare_placeholder(ModuleContext const& module, semantics::TypeRef type,
                              std::string spelled, std::string name);

/// Returns the functions that compute the defaults of a type, in the order of the fields.
std::vector<cpp::Function> default_functions(ModuleContext& module,
                                             semantics::Struct const& declared);
std::vector<cpp::Function> default_functions(ModuleContext& module,
                                             semantics::Variants const& declared);

} // namespace janus::lowering
