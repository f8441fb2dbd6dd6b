#pragma once
// Finds types of one program that have the same name in stores or between nodes. `janusc` reports
// those that it sees, but not C++ classes, separately compiled modules or generic instances.

#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

class GrainHost;
struct GrainType;

// Returns an error message about two such types, or an empty string if all names differ. Any thread
// may call it once `main` has begun.
std::string type_name_clash();

/// Returns the type that has the stored name now, or else one that has it in another version of the
/// program, or else null.
GrainType const* type_known_as(GrainHost const& host, std::string_view name);
/// Returns all names of the type that has `name` in some version, the latest first. The first row
/// that is in effect under these names is the grain's.
std::vector<std::string> stored_names_of(GrainHost const& host, std::string_view name);

} // namespace janus::detail
