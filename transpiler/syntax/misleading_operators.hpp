//! Warns about operators that mean something else than programmers from other languages expect.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/node.hpp"

#include <span>

namespace janus::syntax {

/// Reports `0..xs.len` (W0061) and `a ?? 0 + 1` (W0062) in records that have no syntax error.
void warn_of_misleading_operators(std::span<Node const> nodes, TokenList const& list,
                                  source::SourceFile const& file, diagnostics::Diagnostics& sink);

/// Returns the name of the length with which an expression ends, as in `xs.len`, or `no_token`.
[[nodiscard]] std::uint32_t length_at_end(NodeView expression, TokenList const& list,
                                          source::SourceFile const& file);

} // namespace janus::syntax
