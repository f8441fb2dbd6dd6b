//! Finds the library headers that generated code needs in addition to <janus/core.hpp>, from the
//! names that the code mentions.
#pragma once

#include "lowering/cpp_unit.hpp"

#include <string>
#include <string_view>

namespace janus::emit {

/// Returns the `#include` lines that `text` needs, except those that `included` already has.
std::string runtime_includes(lowering::cpp::Unit const& unit, std::string_view text,
                             std::string_view included = {});

} // namespace janus::emit
