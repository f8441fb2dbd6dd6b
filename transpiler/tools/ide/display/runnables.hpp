//! The parts of a file that the user can run: its tests, and the start of its program.
#pragma once

#include "syntax/ast.hpp"

#include <optional>
#include <vector>

namespace janus::ide {

/// Returns the `test` blocks of a file, including those in namespaces.
[[nodiscard]] std::vector<ast::Test const*> find_tests(ast::List<ast::Item> items);

/// Returns the name of `main`, or the first statement of a script. Returns nothing for a library.
[[nodiscard]] std::optional<source::Span> find_start(ast::Module const& syntax);

} // namespace janus::ide
