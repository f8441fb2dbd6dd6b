//! Spells a type argument as the runtime does in the stored name of a generic grain. It must agree
//! with `janus/values/type_spelling.hpp`.
#pragma once

#include "semantics/program/program.hpp"

#include <map>
#include <string>

namespace janus::semantics {

/// Returns, for example, `[shop.Line]`.
std::string stored_spelling(Program const& program, TypeRef type);

/// Returns the types that the program passes for the parameter, by their spellings.
std::map<std::string, TypeRef> arguments_of(Program const& program, TypeParameter const& parameter);

} // namespace janus::semantics
