//! The dependency file that tells make and ninja which sources an output was made from. Pure text.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace janus::driver {

/// One rule, `target: source source …`, a source a line. The target is spelled exactly as given;
/// the caller makes the sources absolute. Space, `$` and `#` are escaped as both make and ninja
/// understand them.
[[nodiscard]] std::string depfile_text(std::string_view target,
                                       std::span<std::string const> sources);

/// The files of such a rule, as a compiler writes it with `-MMD`, without its target.
[[nodiscard]] std::vector<std::string> prerequisites(std::string_view rule);

} // namespace janus::driver
