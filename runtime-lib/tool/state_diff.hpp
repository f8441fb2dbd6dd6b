#pragma once
// Reports how a new version would load the fields of a grain, with or without a schema migration,
// and whether the old version could load them again afterwards.

#include <vector>

#include "schema_diff.hpp"

namespace janus::tool {

/// Appends the differences to `all`.
void compare_fields(Schema const& before, Schema const& now, std::vector<Difference>& all);

/// Reports what the old version refuses because of new fields inside its variables. `before` and
/// `now` are the states or the sessions of two versions, and `old` is the schema of `before`.
void find_rollback_limits(Schema const& old, std::string const& place, Type const& before,
                          Type const& now, std::vector<Difference>& all);

} // namespace janus::tool
