//! Words the syntax errors that the grammar finds, and recognises the syntax of other languages.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/node.hpp"

namespace janus::syntax {

/// The help for a `??` that may have been meant as `?` twice.
inline constexpr std::string_view propagate_twice_hint =
    "write `(target.ask(…)?)?` to propagate both errors, or `value ?? fallback` for a default";

/// Turns a syntax error of the grammar into a diagnostic that says what was expected, what was
/// found, and where. Any thread may call it.
[[nodiscard]] diagnostics::Diagnostic describe(SyntaxError const& error,
                                               source::SourceFile const& file,
                                               TokenList const& list);

} // namespace janus::syntax
