//! Lowers the structs, messages, unions, errors, enums and unique types of a module. Each type
//! comes after the types that it contains.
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

// -- Default values of fields

// Each default is a member initialiser, so that `T{}` is right everywhere: in variables, arrays,
// state, and rows that were stored without the field. A default that names something declared after
// the types is computed by a static member function, which does not run for a placeholder; see
// janus/values/placeholder.hpp.

/// Returns the C++ type of a field. A recursive field is held in a `janus::Box`.
std::string field_type(ModuleContext const& module, semantics::Field const& field);

template <class Fields> NameSet field_names(ModuleContext const& module, Fields const& fields)
{
    NameSet names;
    for (semantics::Field const& field : fields) {
        names.insert(module.field(field));
    }
    return names;
}

/// Returns the declaration of a variable that is assigned before it is read, and so must not run
/// the defaults of its type. `spelled` is the type as the declaration shows it.
cpp::Stmt declare_placeholder(ModuleContext const& module, semantics::TypeRef type,
                              std::string spelled, std::string name);

/// Returns the names that the class of an enum with payloads declares, which its cases can see.
NameSet names_of_cases(semantics::Variants const& variants);

/// Sets the initialiser of the member if the field has a default. `siblings` are the names of all
/// fields of the type.
void lower_default(ModuleContext& module, semantics::Field const& field, NameSet const& siblings,
                   cpp::Field& made);

/// Returns the functions that compute the defaults of a type, in the order of the fields.
std::vector<cpp::Function> default_functions(ModuleContext& module,
                                             semantics::Struct const& declared);
std::vector<cpp::Function> default_functions(ModuleContext& module,
                                             semantics::Variants const& declared);

} // namespace janus::lowering
