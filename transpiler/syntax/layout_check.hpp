//! Compares the indentation of a parsed file with its block structure. Indentation never decides
//! how a file is parsed, but a misplaced `end` often leaves a file that still parses, and then the
//! indentation is the only evidence of what the author meant. See decision 107.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/node.hpp"

#include <memory>
#include <optional>

namespace janus::syntax {

/// Checks the top-level items of one file, in order. Used by one thread.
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

} // namespace janus::syntax
