//! Formats and parses the dependency files that tell make and ninja the sources of an output.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace janus::driver {

/// Returns the rule `target: source source …`, with one source per line. Paths are used as given,
/// so the caller must make the sources absolute. Space, `$` and `#` are escaped in the way that
/// both make and ninja understand.
[[nodiscard]] std::string depfile_text(std::string_view target,
                                       std::span<std::string const> sources);

/// Returns the prerequisites of a rule that a compiler has written with `-MD`.
[[nodiscard]] std::vector<std::string> prerequisites(std::string_view rule);

} // namespace janus::driver
