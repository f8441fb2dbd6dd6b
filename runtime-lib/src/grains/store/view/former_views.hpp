#pragma once
// The grains of a renamed type stay in the rows of its former names until they are activated. Each
// name has its own indexes, and a row counts only if no later name has one with the same key.

#include <string_view>
#include <vector>

#include <janus/grain_view.hpp>

namespace janus::detail {

/// Returns a view for each name of the grain type, the oldest first. The last is `present` itself,
/// and the others have no SQL view.
std::vector<GrainView> views_of_all_names(GrainView const& present);

/// Returns the names whose rows, once they have been written, replace the rows of `view`.
std::vector<std::string_view> later_names_of(GrainView const& view);

} // namespace janus::detail
