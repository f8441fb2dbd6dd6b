//! Assembles the index of a file from what the checker has recorded for its bodies and from its
//! declarations.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns the index of the module whose source is `file`. Needs `AnalyzeOptions::index`.
FileIndex build_index(Environment const& environment, source::SourceFile const& file);

/// Returns the span of the name in the declaration of `target`, or nothing if there is none.
std::optional<Span> declared_at(Environment const& environment, Target const& target);

} // namespace janus::semantics
