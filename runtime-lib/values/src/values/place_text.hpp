#pragma once
// Formats source locations like `till.jan:12`. A location in a generated header is mapped to its
// Janus source. Any thread may use it.

#include <source_location>
#include <string>
#include <string_view>

namespace janus::detail {

std::string place_text(std::source_location where);
/// Returns false for an unknown place, and for one in the runtime or the standard library.
bool is_in_program(std::source_location where);
std::string place_text(std::string_view file, int line);

// Returns ` at till.jan:12`, or an empty string if the location is unknown or inside the runtime.
std::string at_place(std::source_location where);

} // namespace janus::detail
