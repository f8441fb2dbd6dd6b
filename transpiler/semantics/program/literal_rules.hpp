//! The rules for literals that both the checker and the instances of generic code apply.
#pragma once

#include "semantics/program/expression.hpp"
#include "semantics/program/type.hpp"

#include <string>
#include <string_view>

namespace janus::semantics {

/// Returns false if `type` is an integer type or `char` whose range does not include the literal.
bool literal_fits(Integer const& literal, TypeRef type);

/// Returns whether `from` is an enum without payloads, and `to` an integer type that holds the
/// number of each case. The numbers of a C++ enum are unknown, and are checked at run time.
bool becomes_number(TypeRef from, TypeRef to);

/// Returns an error message if the format after the `:` in an interpolated string is invalid for
/// the type, and an empty string otherwise. The syntax is that of the runtime's
/// `janus::format_text`: `[fill][<|>|^][0][width][.digits][letter]`.
std::string format_error(std::string_view format, TypeRef type);

} // namespace janus::semantics
