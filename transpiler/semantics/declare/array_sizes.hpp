//! Evaluates the size in an array type `[N]T`, which is arithmetic on integers and named constants.
#pragma once

#include "semantics/declare/type_reader.hpp"

namespace janus::semantics {

/// Returns the value of `size`. Reports an error and returns nothing if it is not a valid size.
std::optional<std::uint64_t> array_size(Environment& environment, TypeContext const& context,
                                        ast::Expr const& size);

/// Returns whether a constant with this initialiser may be usable in an array size.
bool may_be_size(ast::Expr const* value);

} // namespace janus::semantics
