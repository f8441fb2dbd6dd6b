#pragma once
// Formats backtraces, leaving out the runtime's own functions. The first call is slow because it
// reads the program's debug information. Any thread may call it.

#include <string>
#include <vector>

namespace janus::detail {

// Returns one line for each function, preceded by a newline, as in `    at shop::Till::on_Pay
// (shop.jan:12)`. The location appears only if the program has debug information.
std::string backtrace_text(std::vector<void*> const& addresses);
/// Returns the innermost lines of Janus code, as in ` at shop.jan:12, called from shop.jan:20`.
/// Returns an empty string if the debug information names none.
std::string janus_places_text(std::vector<void*> const& addresses);

} // namespace janus::detail
