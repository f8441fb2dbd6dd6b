//! Guesses from indentation and spelling what a file with syntax errors was meant to be, so that it
//! can be parsed again, and completes unfinished lines. A file without errors is never repaired.
//! The functions are pure.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "source/source_file.hpp"
#include "syntax/lexer/lexer.hpp"
#include "syntax/node.hpp"

namespace janus::syntax {

/// The number of repairs is limited, because each one may shift all later tokens.
constexpr std::size_t max_repairs = 100;

/// The repaired tokens, and the errors that the repairs stand for. Inserted tokens have zero width.
/// The token indexes in `errors` refer to `list`.
struct Repaired {
    TokenList list;
    std::vector<SyntaxError> errors;
};

/// Replaces misspelt and foreign keywords near `errors`. The errors of `before` are kept, with
/// updated token indexes.
[[nodiscard]] Repaired repair_words(Repaired const& before, std::string_view text,
                                    std::vector<SyntaxError> const& errors);

/// Repairs block openers and closers that are missing, superfluous or of the wrong kind, as far as
/// the indentation reveals them.
[[nodiscard]] Repaired repair_blocks(Repaired const& before, std::string_view text,
                                     std::vector<SyntaxError> const& errors);

/// Pairs the brackets again, so that no pair extends beyond the declaration that contains it. No
/// token may have a partner yet.
void pair_brackets(TokenList& list, std::string_view text);

struct CompletedLines {
    TokenList list; ///< The inserted tokens have zero width.
    /// For each completion, the text from the start of its line to the inserted tokens.
    std::vector<source::Span> lines;
};

/// Completes the lines that their author is still writing, so that the checker sees what is already
/// there. `if near(a, b.` is parsed as `if near(a, b.<missing>) do end`. The completed tokens only
/// yield the tree; the syntax errors are those of the original tokens, which `errors` must hold.
[[nodiscard]] CompletedLines complete_lines(source::SourceFile const& file, TokenList const& list,
                                            std::vector<SyntaxError> const& errors);

} // namespace janus::syntax
