//! What all editor features share. A feature is a function of a checked program and a position. It
//! does no input or output, and knows nothing about the protocol that carries its result.
#pragma once

#include "driver/workspace.hpp"
#include "ide/kind.hpp"

namespace janus::ide {

using source::Span;

/// A position in one file of a program. The workspace must be up to date.
struct Cursor {
    driver::Workspace& program;
    std::uint32_t file = 0;
    std::uint32_t offset = 0; ///< In bytes; at most the size of the file.

    [[nodiscard]] source::SourceFile const& source() const { return program.sources()[file]; }
    [[nodiscard]] semantics::FileIndex const& index() const { return program.index(file); }
};

/// Replaces a span of the current text. An empty span inserts, and an empty text deletes.
using Edit = diagnostics::Edit;

/// Returns whether the offset is inside the span or at one of its ends.
[[nodiscard]] inline bool touches(Span span, std::uint32_t offset)
{
    return span.begin <= offset && offset <= span.end;
}

} // namespace janus::ide
