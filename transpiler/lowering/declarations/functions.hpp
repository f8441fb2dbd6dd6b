//! Functions, methods and module-level values as C++. Used by one thread.
#pragma once

#include "lowering/bodies/body.hpp"

#include <string>

namespace janus::lowering {

/// The names a body of this module must keep away from; those of `actor`'s members too.
LocalNames names_around(ModuleContext const& module, semantics::Entity const* owner = nullptr);

/// "template <class T, class U>", or nothing.
std::string template_head(std::vector<std::string> const& parameters);
void make_generic(cpp::DataType& made, std::vector<semantics::TypeParameter> const& generics);
/// The return type of a function in C++: a task if it suspends.
std::string result_type(ModuleContext const& module, semantics::Function const& function);
/// The type parameters a function depends on, its owner's included.
std::vector<std::string> type_parameters(semantics::Function const& function);

/// Free functions, methods (with `self` in front) and functions of an actor.
cpp::Function lower_function(ModuleContext& module, semantics::Function& function);

/// The C++ type of a parameter, as `lower_function` declares it.
std::string parameter_type(ModuleContext const& module, semantics::Function const& function,
                           semantics::Local const& parameter);

/// Declares a C function that no header declares, in the module's namespace. One that takes a
/// `String` also gets a wrapper that passes the text with a terminating NUL.
std::vector<cpp::Function> lower_c_function(ModuleContext& module,
                                            semantics::Function const& function);

/// `inline` in the header; an initialiser that needs statements becomes a function of the source.
void lower_global(ModuleContext& module, semantics::Global& global, cpp::Unit& unit);

} // namespace janus::lowering
