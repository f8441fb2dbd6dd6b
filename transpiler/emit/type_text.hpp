//! Prints the data types of a module, and the traits that describe them to the runtime.
#pragma once

#include "lowering/cpp_unit.hpp"

#include <string>

namespace janus::emit {

/// Returns the definition of the type, which belongs inside the module's namespace.
std::string type_text(lowering::cpp::DataType const& type);

/// Returns `type_info` and `reply_field`, which belong outside of it, or an empty string.
std::string type_facts_text(lowering::cpp::DataType const& type);

/// Returns the definition of a message's `wire` or an error's `codec`, or an empty string.
std::string wire_text(lowering::cpp::DataType const& type);

/// Returns the code that declares the fields of a `@settings` struct as options, or nothing.
std::string settings_text(lowering::cpp::DataType const& type);

/// Returns the body of `serialize`, with one line for each stored field.
std::string stored_text(std::vector<lowering::cpp::Field> const& fields);

} // namespace janus::emit
