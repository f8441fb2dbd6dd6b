//! Prints C++ expressions, statements and signatures as lines of at most 100 columns.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "emit/layout.hpp"
#include "lowering/cpp_code.hpp"
#include "lowering/cpp_unit.hpp"

namespace janus::emit {

/// Returns the expression on one line, whatever its length.
std::string expression_text(lowering::cpp::Expr const& expression);
std::string parameter_text(lowering::cpp::Parameter const& parameter);

/// Returns the statements as lines that start at column 0. The caller indents them by `indent`.
Lines body_lines(std::vector<lowering::cpp::Stmt> const& statements, std::size_t indent = 8);
/// Returns the statements as text, with a line end after each line.
std::string body_text(std::vector<lowering::cpp::Stmt> const& statements);

// -- Signatures and lists, which headers and source files share

/// Returns the text with a line end, or an empty string if the text is empty.
std::string optional_line(std::string const& text);

/// Joins the lines, with a line end after each.
std::string lines_text(std::vector<std::string> const& lines);

/// Returns "open a, b, c close", broken into lines if it is too long at column `indent`.
std::string list_text(std::string_view open, std::vector<std::string> const& items,
                      std::string_view close, std::size_t indent);

/// Returns the same as `list_text`, but with as many items on each line as fit.
std::string filled_list_text(std::string_view open, std::vector<std::string> const& items,
                             std::string_view close, std::size_t indent);

/// Returns a signature like "void Counter::on_get(janus::Reply<int> reply)", followed by `end`.
std::string signature_text(lowering::cpp::Function const& function, bool definition,
                           std::string_view end, std::size_t indent);

/// Returns "type name = value;" for a member or a variable.
std::string member_text(std::string const& type, std::string const& name,
                        lowering::cpp::Expr const* initial, std::size_t indent);

/// Returns `head`, the value and `tail`, broken into lines if too long at column `indent`.
std::string wrapped_text(std::string_view head, lowering::cpp::Expr const& value,
                         std::string_view tail, std::size_t indent);

} // namespace janus::emit
