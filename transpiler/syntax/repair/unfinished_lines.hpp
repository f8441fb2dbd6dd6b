//! Completes the lines that their author is still writing, so that the checker sees what is already
//! there. `if near(a, b.` is parsed as `if near(a, b.<missing>) do end`. The completed tokens only
//! yield the tree; the syntax errors are those of the original tokens. The function is pure.
#pragma once

#include "source/source_file.hpp"
#include "syntax/lexer/token.hpp"
#include "syntax/node.hpp"

#include <vector>

namespace janus::syntax {

struct CompletedLines {
    TokenList list; ///< The inserted tokens have zero width.
    /// For each completion, the text from the start of its line to the inserted tokens.
    std::vector<source::Span> lines;
};

/// Inserts missing names, operands and closers. `errors` are those of parsing `list`.
[[nodiscard]] CompletedLines complete_lines(source::SourceFile const& file, TokenList const& list,
                                            std::vector<SyntaxError> const& errors);

} // namespace janus::syntax
