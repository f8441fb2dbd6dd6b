#pragma once
// Reports how a new version would load the fields of a grain, with or without a schema migration,
// and whether the old version could load them again afterwards.

#include <vector>

#include "schema_diff.hpp"

namespace janus::tool {

/// Appends the differences to `all`.
void compare_fields(Schema const& before, Schema const& now, std::vector<Difference>& all);

} // namespace janus::tool
