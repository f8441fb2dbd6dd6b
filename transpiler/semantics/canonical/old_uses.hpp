//! Finds the old forms that depend on what a name refers to, or on a type.
#pragma once

#include "semantics/environment/environment.hpp"
#include "semantics/index/file_index.hpp"
#include "syntax/canonical/rewrite.hpp"
#include "syntax/concrete_tree.hpp"

namespace janus::semantics {

/// Returns the uses of old names in a checked file. A use has no edits if the program hides the
/// canonical name, or if the canonical form would behave differently there.
[[nodiscard]] std::vector<syntax::OldUse> find_old_names(syntax::ConcreteTree const& tree,
                                                         FileIndex const& index,
                                                         Environment& environment);

/// Returns a warning (W0060) for each old name and each piece of old syntax in a checked file.
[[nodiscard]] std::vector<Diagnostic> old_form_warnings(source::SourceFile const& file,
                                                        FileIndex const& index,
                                                        Environment& environment);

} // namespace janus::semantics
