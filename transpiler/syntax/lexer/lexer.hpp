#pragma once

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/ast.hpp"
#include "syntax/lexer/token.hpp"

#include <vector>

namespace janus::syntax {

/// The lexer turns text into tokens. White space yields no tokens, and comments are collected
/// separately. For any input, the token list ends with `end_of_file`. Errors (the L codes) go to
/// the sink. Any thread may call `lex` with its own sink.

struct Lexed {
    TokenList list;
    std::vector<ast::Comment> comments;
    /// The offsets of lexical errors. The parser suppresses follow-on errors on those lines.
    std::vector<std::uint32_t> damaged;
    /// False if the file is not UTF-8 text. The list then contains only `end_of_file`.
    bool readable = true;
};

[[nodiscard]] Lexed lex(source::SourceFile const& file, diagnostics::Diagnostics& diagnostics);

} // namespace janus::syntax
