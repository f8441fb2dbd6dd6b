#pragma once
// Places in the program as texts, `till.jan:12`. Those in generated headers are told as the lines
// of the source they come from. Any thread.

#include <source_location>
#include <string>
#include <string_view>

namespace janus::detail {

std::string place_text(std::source_location where);
/// Returns false for an unknown place, and for one in the runtime or the standard library.
bool is_in_program(std::source_location where);
std::string place_text(std::string_view file, int line);

// ` at till.jan:12`, or nothing for no place and for those within the runtime.
std::string at_place(std::source_location where);

} // namespace janus::detail
