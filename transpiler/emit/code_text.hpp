//! Prints C++ expressions and statements as lines of at most 100 columns.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "emit/layout.hpp"
#include "lowering/cpp_code.hpp"

namespace janus::emit {

/// Adds the expression, with parentheses where precedence needs them.
void add_expression(Layout& layout, lowering::cpp::Expr const& expression);
/// Adds the value after a `=`, with a space or a line break before it.
void add_assigned(Layout& layout, lowering::cpp::Expr const& value);
/// Returns the expression on one line, whatever its length.
std::string expression_text(lowering::cpp::Expr const& expression);

std::string parameter_text(lowering::cpp::Parameter const& parameter);
/// With `may_be_unused`, an unused parameter gets `[[maybe_unused]]`, which only definitions need.
void add_parameter(Layout& layout, lowering::cpp::Parameter const& parameter, bool may_be_unused);

/// Returns the lines of a lambda's body.
Lines body_lines(std::vector<lowering::cpp::Stmt> const& statements, std::size_t indent = 8);
/// Returns the statements as text, with a line end after each line.
std::string body_text(std::vector<lowering::cpp::Stmt> const& statements);

} // namespace janus::emit
