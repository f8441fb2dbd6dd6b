//! Divides a parsed file into its bodies and the declarations around them, so that the checker can
//! tell which bodies a syntax error affects. The functions are pure.
#pragma once

#include "source/source_file.hpp"
#include "syntax/ast.hpp"
#include "syntax/lexer/lexer.hpp"
#include "syntax/repair/undeclared_names.hpp"

#include <vector>

namespace janus::syntax {

/// The tokens from which a tree was built, and what the parser has done about their errors.
struct ParsedTokens {
    TokenList const& list;
    std::vector<SkippedTokens> const& skipped;
    std::vector<source::Span> const& unfinished;
};

/// Fills in `bodies`, `unfinished` and `lost_names` of a module that has its items.
void outline_module(ast::Module& module, source::SourceFile const& file,
                    ParsedTokens const& tokens);

/// Returns the body whose span contains `span`, or null.
[[nodiscard]] ast::Body const* body_around(ast::Module const& module, source::Span span);

} // namespace janus::syntax
