//! Finds code that parses, but probably does not mean what its author intended.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/node.hpp"

namespace janus::syntax {

/// Compares the indentation of a file's items, in order, with their block structure. Indentation
/// never decides how a file is parsed, but a misplaced `end` often leaves a file that still parses,
/// and then the indentation is the only evidence of what the author meant. Used by one thread.
class LayoutCheck {
public:
    LayoutCheck(TokenList const& list, source::SourceFile const& file);
    ~LayoutCheck();

    /// Returns the first place where the indentation of the item contradicts its parse (P0030 or
    /// P0031), or nothing. The item must have been parsed without errors. A layout is accepted if
    /// it is consistent with tabs of 4 columns or with tabs of 8.
    [[nodiscard]] std::optional<diagnostics::Diagnostic> check(NodeView item);

private:
    class Walk;
    std::unique_ptr<Walk> narrow_tabs_;
    std::unique_ptr<Walk> wide_tabs_; // null if the file has no tabs
};

/// Warns about operators that mean something else than programmers from other languages expect.
/// Reports `0..xs.len` (W0061) and `a ?? 0 + 1` (W0062) in records that have no syntax error.
void warn_of_misleading_operators(std::span<Node const> nodes, TokenList const& list,
                                  source::SourceFile const& file, diagnostics::Diagnostics& sink);

} // namespace janus::syntax
