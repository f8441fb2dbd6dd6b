//! Recognises the library's old names, so that no suggestion and no completion offers them.
#pragma once

#include "semantics/environment/environment.hpp"
#include "syntax/canonical/old_forms.hpp"

namespace janus::semantics {

/// Returns the row for a method of a library type, or null if the name is canonical.
[[nodiscard]] syntax::OldForm const* find_old_method(TypeRef owner, std::string_view name);

/// Returns whether this is a function or a method of the library with an old name.
[[nodiscard]] bool has_old_name(Function const& function);

/// Returns whether `symbol` is a function or a type of the library with an old name.
[[nodiscard]] bool has_old_name(Symbol const& symbol);

} // namespace janus::semantics
