//! Checks where annotations are written, so that none is silently ignored. The annotations of
//! actors and their fields are checked in actor_annotations.hpp instead.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reports each annotation in the module that has no meaning in its position.
void check_annotation_places(Environment& environment, ast::Module const& module);
/// Does the same for a declaration inside a function.
void check_nested_annotation_places(Environment& environment, ast::Decl const& declaration);

} // namespace janus::semantics
