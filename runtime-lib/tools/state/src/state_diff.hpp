#pragma once
// Reports how a new version would load the fields of a grain, with or without a schema migration,
// and whether the old version could load them again afterwards.

#include <vector>

#include "codec/layout.hpp"
#include "schema_diff.hpp"

namespace janus::tool {

using detail::LayoutDifference;
using detail::LayoutForm;
using detail::LayoutUse;
using detail::ReadEffect;
using TypeChanges = std::vector<LayoutDifference>;

inline constexpr std::string_view needs_migration = "; raise @revision and write a `migrate`";

TypeChanges compare_types(std::string const& place, Type before, Type now,
                          LayoutUse use = LayoutUse::state);
/// Returns, for example, "was i32, is i64" or "is no longer read".
std::string summary_of(LayoutDifference const& change);
/// Words the changes to a state or a session. `hint` follows each change of type that is an error.
std::vector<Difference> describe_stored(TypeChanges const& changes,
                                        std::string_view hint = needs_migration);

/// Appends the differences to `all`.
void compare_fields(Schema const& before, Schema const& now, std::vector<Difference>& all);

/// Reports what the old version refuses because of new fields inside its variables. `before` and
/// `now` are the states or the sessions of two versions, and `old` is the schema of `before`.
void find_rollback_limits(Schema const& old, std::string const& place, Type before, Type now,
                          std::vector<Difference>& all);

} // namespace janus::tool
