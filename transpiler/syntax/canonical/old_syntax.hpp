//! Finds the old forms that have the same syntax tree as their canonical forms.
#pragma once

#include "syntax/canonical/rewrite.hpp"
#include "syntax/concrete_tree.hpp"

namespace janus::syntax {

/// Returns the uses of old syntax. Their edits are proposals, which `rewrite` must verify.
[[nodiscard]] std::vector<OldUse> find_old_syntax(ConcreteTree const& tree);

} // namespace janus::syntax
