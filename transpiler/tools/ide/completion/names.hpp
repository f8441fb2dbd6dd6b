//! The names that may be written without a qualifier.
#pragma once

#include "ide/completion/candidate.hpp"

namespace janus::ide {

/// Returns the scopes whose names are visible in `scope`, in the order in which they are searched.
[[nodiscard]] std::vector<semantics::ModuleScope const*> visible_scopes(
    semantics::ModuleScope const& scope);

/// Adds the names that `from` declares and that `user` may see, if they match the query.
void add_declared_names(semantics::ModuleScope const& from, semantics::ModuleScope const& user,
                        std::string_view query, Candidates& candidates);

/// Returns the locals, declarations, modules and keywords at the cursor that may match the query.
/// A name that shadows another comes first.
[[nodiscard]] Candidates names_in_scope(Cursor const& at, std::string_view query);

} // namespace janus::ide
