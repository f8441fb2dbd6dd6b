//! The declarations of a file as a tree, and the search for names in it. The tree needs only the
//! syntax, and so works despite errors.
#pragma once

#include "ide/cursor.hpp"
#include "source/source_file.hpp"
#include "syntax/ast.hpp"

#include <string>
#include <vector>

namespace janus::ide {

struct OutlineEntry {
    std::string name; ///< Is never empty.
    Kind kind{};
    source::Span name_span;
    source::Span span; ///< The whole declaration with its annotations; contains `name_span`.
    ast::List<ast::Annotation> annotations; ///< Points into the syntax tree.
    std::vector<OutlineEntry> children;
};

/// Returns the declarations in source order. Those inside function bodies are left out.
[[nodiscard]] std::vector<OutlineEntry> outline(source::SourceFile const& file,
                                                ast::Module const& syntax);

/// Returns the entry, at any depth, whose name begins at the offset, or null.
[[nodiscard]] OutlineEntry const* find_entry(std::vector<OutlineEntry> const& entries,
                                             std::uint32_t name_offset);

/// Returns whether the name contains the characters of the query in order, ignoring case.
[[nodiscard]] bool matches_query(std::string_view name, std::string_view query);

} // namespace janus::ide
