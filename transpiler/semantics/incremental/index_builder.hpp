//! Assembles the index of a file from what the checker has recorded for its bodies and from its
//! declarations.
#pragma once

#include "semantics/environment/environment.hpp"
#include "source/source_file.hpp"

#include <functional>
#include <span>

namespace janus::semantics {

/// Translates a span of the checked program to the current text, if it is in a file of the user.
using Locate = std::function<std::optional<Span>(Span)>;

/// Returns the index of the module with this scope, whose current text is `file`. `bodies` are the
/// bodies that are written in it.
FileIndex build_index(Environment const& environment, ModuleScope const& scope,
                      std::span<CheckedBody* const> bodies, source::SourceFile const& file,
                      Locate const& locate);

/// Returns the span of the name in the declaration of `target`, as the checked program has it.
/// Returns nothing if there is no declaration.
std::optional<Span> declared_at(Environment const& environment, Target const& target);

} // namespace janus::semantics
