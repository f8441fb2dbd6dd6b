#pragma once
// Finds types of one program that have the same name in stores or between nodes. `janusc` reports
// those that it sees, but not C++ classes, separately compiled modules or generic instances.

#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

class GrainHost;
struct GrainType;

// Returns the type that has this stored name, or else one that had it before, or else null.
GrainType const* type_known_as(GrainHost const& host, std::string_view name);

// Returns an error message about two such types, or an empty string if all names differ. Any thread
// may call it once `main` has begun.
std::string type_name_clash();

/// Returns the present name and then the former ones, in the order in which an activation tries
/// them.
std::vector<std::string> stored_names_of(GrainType const& type);

} // namespace janus::detail
