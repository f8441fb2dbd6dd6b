//! What the editor shows in addition to the text: hovers, inlay hints, the colours of names, and
//! the parts of a file that can be run.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "ide/cursor.hpp"
#include "syntax/ast.hpp"

namespace janus::ide {

struct Hover {
    Span span;
    std::string code; ///< The declaration, or the type of an expression.
    std::string text; ///< Markdown that says whether a call waits, and the documentation.
};

/// Explains the name or the expression at the cursor.
[[nodiscard]] std::optional<Hover> hover(Cursor const& at);

struct InlayType {
    std::uint32_t offset = 0; ///< The end of the name.
    std::string type;
};

/// Returns the inferred types of the variables and closure parameters in `range`, in source order.
[[nodiscard]] std::vector<InlayType> inlay_types(driver::Workspace& program, Span range);

/// Marks the values that a loop copies in each iteration. Returns the reason for each copy inside
/// `range`, by the offset at which the copied value begins.
[[nodiscard]] std::map<std::uint32_t, std::string_view> inlay_copies(driver::Workspace& program,
                                                                     Span range);

struct ColouredName {
    Span span;
    Kind kind{};
    bool is_declaration = false;
    bool is_built_in = false;
    bool waits = false; ///< The name is a function that may suspend its caller.
};

/// Classifies each name of a file by what it refers to, which a grammar cannot know. Returns the
/// names in source order. They do not overlap, and each is on one line.
[[nodiscard]] std::vector<ColouredName> name_colours(driver::Workspace& program,
                                                     std::uint32_t file);

/// Returns the `test` blocks of a file, including those in namespaces.
[[nodiscard]] std::vector<ast::Test const*> find_tests(ast::List<ast::Item> items);

/// Returns the name of `main`, or the first statement of a script. Returns nothing for a library.
[[nodiscard]] std::optional<source::Span> find_start(ast::Module const& syntax);

} // namespace janus::ide
