//! Lowers functions, methods, module-level variables and the impls of traits.
#pragma once

#include <string>
#include <vector>

#include "lowering/bodies/body.hpp"
#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

/// Returns the names for a new body, in which those of the module and of `owner` are taken.
LocalNames names_around(ModuleContext const& module, semantics::Entity const* owner = nullptr);

/// Returns "template <class T, class U>", or an empty string if there are no parameters.
std::string template_head(std::vector<std::string> const& parameters);
/// Returns "<T, U>", or an empty string if there are no parameters.
std::string template_arguments(std::vector<std::string> const& parameters);
/// Returns the C++ result type of a function, which is a task if the function suspends.
std::string result_type(ModuleContext const& module, semantics::Function const& function);
/// Returns the type parameters of the function's owner, followed by its own.
std::vector<semantics::TypeRef> template_parameters(semantics::Function const& function);
/// Returns the C++ names of `template_parameters`.
std::vector<std::string> type_parameters(ModuleContext const& module,
                                         semantics::Function const& function);
std::vector<std::string> type_parameters(EntityNames const& names,
                                         std::vector<semantics::TypeParameter> const& generics);

/// Lowers a free function, a function of an actor, or a method, whose first parameter is `self`.
cpp::Function lower_function(ModuleContext& module, semantics::Function& function);

/// Adds a variable to the unit. An initialiser that runs code becomes a function in the source
/// file. `is_private` says that only the source file names the variable.
void lower_global(ModuleContext& module, semantics::Global& global, bool is_private,
                  cpp::Unit& unit);

/// Returns a reference to a variable with `Global::is_on_demand`, which initialises it if needed.
cpp::Expr on_demand_value(ModuleContext const& module, semantics::Global const& global);

/// Lowers an impl of a trait of the program to a specialisation of `janus::Impl`, through which
/// generic code finds the methods of the trait wherever their impl is declared.
cpp::Impl lower_impl(ModuleContext& module, semantics::Impl const& impl);

/// Lowers the implicit impl of `trait` for `&dyn Trait`, which also covers its subtraits.
cpp::Impl lower_impl_of_dyn(ModuleContext& module, semantics::Trait const& trait);

/// Lowers an impl of a built-in trait (`impl Ord for …`), with which a type defines how it
/// compares, hashes and prints. Returns C++ operators, and functions that the runtime finds by
/// argument-dependent lookup, which forward to the methods.
std::vector<cpp::Function> lower_operations(ModuleContext& module, semantics::Impl const& impl);

/// Returns whether one of the methods defines equality for its type.
bool has_custom_equality(std::vector<semantics::Function*> const& methods);
/// Returns whether `==` and `<` compare the numbers of an enum without payloads, because neither an
/// impl nor a C++ header can have replaced them.
bool has_built_in_comparisons(semantics::Variants const& enumeration);

} // namespace janus::lowering
