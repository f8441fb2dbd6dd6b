//! Checks integer literals and the numbers of enums against the range of a type.
#pragma once

#include "semantics/program/expression.hpp"

namespace janus::semantics {

/// Returns false if `type` is an integer type or `char` whose range does not include the literal.
bool literal_fits(Integer const& literal, TypeRef type);

/// Returns whether `from` is an enum without payloads, and `to` an integer type that holds the
/// number of each case. The numbers of a C++ enum are unknown, and are checked at run time.
bool becomes_number(TypeRef from, TypeRef to);

} // namespace janus::semantics
