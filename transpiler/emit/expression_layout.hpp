//! Prints C++ expressions, with parentheses where precedence needs them and lines of at most 100
//! columns.
#pragma once

#include "emit/layout.hpp"
#include "lowering/cpp_code.hpp"

#include <string>

namespace janus::emit {

void add_expression(Layout& layout, lowering::cpp::Expr const& expression);
/// Adds the value after a `=`, with a space or a line break before it.
void add_assigned(Layout& layout, lowering::cpp::Expr const& value);
/// Returns the expression on one line, whatever its length.
std::string expression_text(lowering::cpp::Expr const& expression);

std::string parameter_text(lowering::cpp::Parameter const& parameter);
/// With `may_be_unused`, an unused parameter gets `[[maybe_unused]]`, which only definitions need.
void add_parameter(Layout& layout, lowering::cpp::Parameter const& parameter, bool may_be_unused);

} // namespace janus::emit
