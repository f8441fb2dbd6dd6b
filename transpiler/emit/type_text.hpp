//! Prints the data types and the traits of a module, and what describes them to the runtime.
#pragma once

#include <string>

#include "lowering/cpp_unit.hpp"

namespace janus::emit {

/// Returns the template `Of`, which must follow the declarations of the functions that it calls.
std::string trait_object_text(lowering::cpp::DataType const& trait);

/// Returns the definition of the type, which belongs inside the module's namespace.
std::string type_text(lowering::cpp::DataType const& type);

/// Returns `type_info`, which belongs outside of the namespace, or an empty string.
std::string type_facts_text(lowering::cpp::DataType const& type);

/// Returns the definition of a message's `wire` or an error's `codec`, or an empty string.
std::string wire_text(lowering::cpp::DataType const& type);

/// Returns the code that declares the fields of a `@settings` struct as options, or nothing.
std::string settings_text(lowering::cpp::DataType const& type);

/// Returns the name-value pair of each field that an archive visits.
std::vector<std::string> archived_fields(std::vector<lowering::cpp::Field> const& fields);

/// Returns the statements that pass the fields to an archive, one on each line.
std::string stored_text(std::vector<lowering::cpp::Field> const& fields);

/// Returns `serialize` with these statements, for a class whose members are at column `indent`.
std::string serialize_text(std::string const& statements, std::size_t indent);

/// Returns a type in its namespace, followed by its `type_info`.
std::string standalone_type_text(lowering::cpp::DataType const& type);
/// Returns `standalone_type_text` within a guard, because every module that uses an anonymous
/// struct defines it.
std::string anonymous_struct_text(lowering::cpp::DataType const& type);

/// Returns the specialisation of `janus::Impl`, which belongs outside of every namespace.
std::string impl_text(lowering::cpp::Impl const& impl);

} // namespace janus::emit
