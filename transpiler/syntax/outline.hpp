//! Divides a parsed file into its bodies and the declarations around them, so that the checker can
//! tell which bodies an edit has changed. The functions are pure.
#pragma once

#include "source/source_file.hpp"
#include "syntax/ast.hpp"
#include "syntax/lexer/token.hpp"
#include "syntax/repair/lost_names.hpp"

#include <vector>

namespace janus::syntax {

/// The tokens from which a tree was built, and what the parser has done about their errors.
struct ParsedTokens {
    TokenList const& list;
    std::vector<SkippedTokens> const& skipped;
    std::vector<source::Span> const& unfinished;
};

/// Fills in `bodies`, `outline`, `unfinished` and `lost_names` of a module that has its items.
void outline_module(ast::Module& module, source::SourceFile const& file,
                    ParsedTokens const& tokens);

/// Returns the body whose span contains `span`, or null.
[[nodiscard]] ast::Body const* body_around(ast::Module const& module, source::Span span);

/// Translates the offsets of a span from one version of a file to another. Both outlines must have
/// the same hash. The result is exact unless an end of the span is inside a body that has changed.
[[nodiscard]] source::Span translate(source::Span span, ast::Outline const& from,
                                     ast::Outline const& to);

} // namespace janus::syntax
