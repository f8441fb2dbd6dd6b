//! Lowers the default values of fields. Each default is a member initialiser, so that `T{}` is
//! right everywhere: in variables, arrays, state, and rows that were stored without the field. A
//! default that names something declared after the types is computed by a static member function,
//! which does not run for a placeholder; see janus/values/placeholder.hpp.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

#include <string>
#include <vector>

namespace janus::lowering {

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
