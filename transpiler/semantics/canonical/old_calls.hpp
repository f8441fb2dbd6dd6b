//! Rewrites the uses of the library's old functions.
#pragma once

#include "semantics/canonical/checked_file.hpp"
#include "syntax/canonical/rewrite.hpp"

namespace janus::semantics {

/// Returns the use of an old function that begins with the name at `token`, if there is one.
[[nodiscard]] std::optional<syntax::OldUse> find_old_call(syntax::ConcreteTree const& tree,
                                                          CheckedFile const& file,
                                                          std::uint32_t token);

} // namespace janus::semantics
