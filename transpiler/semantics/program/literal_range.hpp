//! Checks integer literals against the range of their type.
#pragma once

#include "semantics/program/expression.hpp"

namespace janus::semantics {

/// Returns false if `type` is an integer type or `char` whose range does not include the literal.
bool literal_fits(Integer const& literal, TypeRef type);

} // namespace janus::semantics
