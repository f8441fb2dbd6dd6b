//! The methods by which `using` releases a resource.
#pragma once

#include <array>
#include <string_view>

namespace janus::semantics {

/// `using` calls the first of these methods that its value has.
inline constexpr auto closing_methods =
    std::to_array<std::string_view>({"close", "release", "deinit", "cleanup", "dispose"});

} // namespace janus::semantics
