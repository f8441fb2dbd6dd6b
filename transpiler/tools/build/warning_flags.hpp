//! Interprets `-Werror`, `-WCODE` and `-Wno-CODE`.
#pragma once

#include "diagnostics/diagnostics.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace janus::driver {

/// Applies `flag`, the text after `-W`, to `policy`. Returns an error message if it is invalid.
[[nodiscard]] std::optional<std::string> apply_warning_flag(std::string_view flag,
                                                            diagnostics::Policy& policy);

} // namespace janus::driver
