#pragma once
// The SQL that creates the indexes and the view of a grain type, for `janusc schema sql`.

#include <cstdint>
#include <string>
#include <vector>

#include <janus/grain_view.hpp>

namespace janus::detail {

enum class SqlEngine : std::uint8_t { sqlite, postgresql };

/// Returns the statements, without semicolons, that create what a program would create for `view`.
/// Run them one by one, outside a transaction, on a store that has its tables. They can be
/// repeated.
std::vector<std::string> view_script(GrainView const& view, SqlEngine engine);

} // namespace janus::detail
