#pragma once
// Reports whether the running instances of a workflow can continue in a new version.

#include "schema_diff.hpp"
#include "store_census.hpp"

namespace janus::tool {

/// Appends the differences in the steps and the fields of a workflow. A change is an error unless
/// it is proven harmless. With a census, it is an error only if an instance is at an affected step
/// or can still reach one.
void compare_workflows(Schema const& before, Schema const& now, StoreCensus const* census,
                       std::vector<Difference>& all);

} // namespace janus::tool
