//! Help texts for operands whose types do not suit their operator.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns advice on how to unwrap an option or a result, or an empty string for other types.
std::string unwrap_help(TypeRef type);

/// Returns advice on how to make the operator accept the two types, or an empty string.
std::string operand_help(Environment const& environment, BinaryOp op, TypeRef left, TypeRef right);

} // namespace janus::semantics
