//! Finds the library headers that generated code needs in addition to <janus/core.hpp>, from the
//! names that the code mentions.
#pragma once

#include <string>
#include <string_view>

namespace janus::emit {

/// Returns the `#include` lines that `text` needs, except those that `included` already has.
std::string runtime_includes(std::string_view text, std::string_view included = {});

} // namespace janus::emit
