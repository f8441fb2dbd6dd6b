/// Recognises the syntax of other languages at the location of a syntax error.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/lexer/token.hpp"
#include "syntax/node.hpp"

#include <optional>

namespace janus::syntax {

/// Returns a specific diagnostic if the error comes from another language's syntax, or nothing.
[[nodiscard]] std::optional<diagnostics::Diagnostic> foreign_syntax(SyntaxError const& error,
                                                                    source::SourceFile const& file,
                                                                    TokenList const& list);

} // namespace janus::syntax
