//! Prints C++ statements as lines.
#pragma once

#include "emit/layout.hpp"
#include "lowering/cpp_code.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace janus::emit {

/// `indent` is the number of columns the lines will be moved to the right; the lines themselves
/// start at column 0.
void add_statements(std::vector<lowering::cpp::Stmt> const& statements, std::size_t indent,
                    Lines& lines);

/// Returns the lines of a lambda's body.
Lines body_lines(std::vector<lowering::cpp::Stmt> const& statements, std::size_t indent = 8);
/// Returns the statements as text, with a line end after each line.
std::string body_text(std::vector<lowering::cpp::Stmt> const& statements);

} // namespace janus::emit
