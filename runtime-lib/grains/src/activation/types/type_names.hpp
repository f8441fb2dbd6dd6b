#pragma once
// Finds types of one program that have the same name in stores or between nodes. `janusc` reports
// those that it sees, but not C++ classes, separately compiled modules or generic instances.

#include <string>

namespace janus::detail {

// Returns an error message about two such types, or an empty string if all names differ. Any thread
// may call it once `main` has begun.
std::string type_name_clash();

} // namespace janus::detail
